package io.reactorraft.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change of the core that a seeded bug no longer fits is seen at once, and not only by the campaigns. */
class SeededBugPatchesTest {
    private static final Path PATCHES = Path.of("seeded-bugs");
    private static final Path SOURCES = Path.of("../../reactor-raft/src/main/java");

    @Test
    void everyPatchFitsTheSourcesAndChangesThem() throws Exception {
        CoreSources sources = CoreSources.read(SOURCES);
        assertThat(ReferenceCore.of(sources).digest()).isNotEqualTo(sources.digest());
        List<SeededBug> bugs = SeededBug.readAll(PATCHES);
        assertThat(bugs.stream().filter(SeededBug::isListed)).hasSize(68);
        assertThat(bugs).extracting(SeededBug::id).doesNotHaveDuplicates();
        for (SeededBug bug : bugs) {
            assertThat(sources.with(bug).digest()).as(bug.id()).isNotEqualTo(sources.digest());
        }
    }

    @Test
    void aPatchThatDoesNotFitIsNamed(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("X01-moved.patch"), """
                X01: changes what is not there

                --- a/reactor-raft/src/main/java/io/reactorraft/core/Countdown.java
                +++ b/reactor-raft/src/main/java/io/reactorraft/core/Countdown.java
                @@ -1,3 +1,3 @@
                 nothing like this
                -stands in the file
                +ever stood in it
                 at all
                """);
        SeededBug bug = SeededBug.readAll(folder).get(0);
        CoreSources sources = CoreSources.read(SOURCES);
        assertThatThrownBy(() -> sources.with(bug))
                .isInstanceOf(BugException.class)
                .hasMessageContaining("X01: does not fit io/reactorraft/core/Countdown.java");
    }
}
