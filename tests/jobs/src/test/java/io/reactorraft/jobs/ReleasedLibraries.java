package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The libraries of a release, as {@code tests/released/build} has built them. */
record ReleasedLibraries(String commit) {
    private static final Path TESTS = Build.TODAY.root().resolve("tests");

    /** The only release whose instances work with this build. Every tier has its build. */
    static ReleasedLibraries latest() {
        return fromTheEnd(1);
    }

    /** The latest release whose instances this build refuses. Only the full tier has its build. */
    static ReleasedLibraries refused() {
        return fromTheEnd(2);
    }

    private static ReleasedLibraries fromTheEnd(int place) {
        List<String> lines =
                Instance.lines(TESTS.resolve("released/releases.txt")).toList();
        return new ReleasedLibraries(lines.get(lines.size() - place).split(" ", 2)[1]);
    }

    /**
     * The release on Spring Boot 3 with Jackson 2, or on Spring Boot 4 with Jackson 3. Without the build the test fails if the variable
     * {@code CI} is set, and else it is skipped.
     */
    Build onBoot(int boot) {
        Path root = TESTS.resolve("released/target").resolve(commit);
        boolean isBuilt = Files.exists(root.resolve("done"));
        String advice = "the release is not built: run tests/released/build " + commit;
        assumeTrue(isBuilt || System.getenv("CI") != null, advice);
        assertThat(isBuilt).as(advice).isTrue();

        List<String> libraries = read(root.resolve("boot-" + boot + "/class-path"));
        assertThat(libraries)
                .anyMatch(jar -> jar.contains("/spring-boot-" + boot + "."))
                .filteredOn(jar -> jar.contains("/jackson-databind-"))
                .singleElement()
                .asString()
                .contains("/jackson-databind-" + (boot - 1) + ".");
        Stream<String> applications = Build.TODAY.classPath().stream()
                .filter(entry -> Path.of(entry).startsWith(TESTS) || entry.contains("/assertj-core-"));
        return new Build(
                commit + "-on-boot-" + boot,
                root,
                Stream.concat(applications, libraries.stream()).toList());
    }

    private static List<String> read(Path classPath) {
        try {
            return List.of(Files.readString(classPath).strip().split(File.pathSeparator, -1));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
