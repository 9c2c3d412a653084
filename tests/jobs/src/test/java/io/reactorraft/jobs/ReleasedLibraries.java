package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The libraries of a release, as {@code tests/released/build} has built them. */
record ReleasedLibraries(String commit) {

    /** The only release whose instances work with this build. Every tier has its build. */
    static ReleasedLibraries latest() {
        return fromTheEnd(1);
    }

    /** The latest release whose instances this build refuses. Only the full tier has its build. */
    static ReleasedLibraries refused() {
        return fromTheEnd(2);
    }

    private static ReleasedLibraries fromTheEnd(int place) {
        List<String> lines = Instance.lines(Form.TODAY.resolve("tests/released/releases.txt"))
                .toList();
        return new ReleasedLibraries(lines.get(lines.size() - place).split(" ", 2)[1]);
    }

    /** The root of the build. Without the build the test fails if the variable {@code CI} is set, and else it is skipped. */
    Path build() {
        Path build = Form.TODAY.resolve("tests/released/target").resolve(commit);
        boolean isBuilt = Files.exists(build.resolve("done"));
        String advice = "the release is not built: run tests/released/build " + commit;
        assumeTrue(isBuilt || System.getenv("CI") != null, advice);
        assertThat(isBuilt).as(advice).isTrue();
        return build;
    }
}
