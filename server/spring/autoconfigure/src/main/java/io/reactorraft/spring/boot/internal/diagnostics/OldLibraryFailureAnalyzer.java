package io.reactorraft.spring.boot.internal.diagnostics;

import io.reactorraft.spring.boot.internal.host.Library;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Names the library that is too old, and says how to find what brings it. */
public final class OldLibraryFailureAnalyzer extends AbstractFailureAnalyzer<Library.TooOld> {
    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, Library.TooOld cause) {
        return new FailureAnalysis(
                cause.getMessage(),
                "Raise that version in the application's build. 'mvn dependency:tree' or 'gradle dependencies' shows what asks for it.",
                cause);
    }
}
