package io.reactorraft.integration;

import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** What {@code tests/released/build} has made of a release. */
final class ReleasedBuild {

    private ReleasedBuild() {}

    /** The server's jar. Without a complete build the test fails if the variable {@code CI} is set, and else it is skipped. */
    static Path jar(Path build, Map<String, String> environment) {
        Path jar = build.resolve("server/raft-server/target/raft-server.jar");
        if (Files.exists(build.resolve("done")) && Files.exists(jar)) {
            return jar.toAbsolutePath().normalize();
        }
        String advice = "the released server is not built: run tests/released/build " + build.getFileName();
        if (environment.containsKey("CI")) {
            throw new AssertionError(advice);
        }
        return abort(advice);
    }
}
