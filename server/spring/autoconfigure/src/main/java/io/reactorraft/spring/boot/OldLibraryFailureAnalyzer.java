package io.reactorraft.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Names the library if the application has an older Protobuf than the node was built with. */
final class OldLibraryFailureAnalyzer extends AbstractFailureAnalyzer<LinkageError> {

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, LinkageError cause) {
        String missing = String.valueOf(cause.getMessage());
        return missing.contains("com/google/protobuf") || missing.contains("com.google.protobuf")
                ? new FailureAnalysis(
                        "The Raft node cannot run with the version of protobuf-java on the class path: " + missing,
                        "Use protobuf-java 4.33.5 or later, for instance by its version in <dependencyManagement>. The command"
                                + " mvn dependency:tree shows what brings the older one.",
                        cause)
                : null;
    }
}
