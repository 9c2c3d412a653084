package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/** CI cannot pass by skipping the tests with releases. */
class ReleasedBuildTest {

    @TempDir
    Path directory;

    @Test
    void aMissingBuildFailsInCi() {
        assertThatThrownBy(() -> ReleasedBuild.jar(directory.resolve("abc1234"), Map.of("CI", "true")))
                .isInstanceOf(AssertionError.class)
                .hasMessageEndingWith("run tests/released/build abc1234");
    }

    @Test
    void aMissingBuildSkipsTheTestElsewhere() {
        assertThatThrownBy(() -> ReleasedBuild.jar(directory.resolve("abc1234"), Map.of()))
                .isInstanceOf(TestAbortedException.class)
                .hasMessageEndingWith("run tests/released/build abc1234");
    }

    @Test
    void everyRecordedReleaseIsListed() {
        assertThat(Released.FOLDER.toFile().list((folder, name) -> name.matches("[0-9a-f]{7,}")))
                .containsExactlyInAnyOrderElementsOf(
                        Released.all().stream().map(Released::commit).toList());
    }
}
