package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;

/** The libraries of a release, as {@code tests/released/build} has built them. */
record ReleasedLibraries(String name, String commit) {

    /** The releases from 0.4 on, which is the first with jobs. The oldest comes first. */
    static List<ReleasedLibraries> withJobs() {
        return Instance.lines(Form.TODAY.resolve("tests/released/releases.txt"))
                .map(line -> line.split(" ", 2))
                .map(words -> new ReleasedLibraries(words[0], words[1]))
                .dropWhile(release -> !release.name.equals("0.4"))
                .toList();
    }

    static ReleasedLibraries latest() {
        List<ReleasedLibraries> all = withJobs();
        return all.get(all.size() - 1);
    }

    /** The releases from 0.5 on, whose groups can meet in a database. */
    static List<ReleasedLibraries> withTable() {
        return withJobs().stream().skip(1).toList();
    }

    /** Whether the second of two members in a database gets a vote. */
    boolean givesTwoVotes() {
        return !name.equals("0.5");
    }

    /** The root of the build. Without the build the test fails if the variable {@code CI} is set, and else it is skipped. */
    Path build() {
        Path build = Form.TODAY.resolve("tests/released/target").resolve(commit);
        boolean isBuilt = Instance.lines(build.resolve("done")).anyMatch(modules -> modules.contains("spring"));
        String advice = "the release is not built: run tests/released/build " + commit;
        assumeTrue(isBuilt || System.getenv("CI") != null, advice);
        assertThat(isBuilt).as(advice).isTrue();
        return build;
    }
}
