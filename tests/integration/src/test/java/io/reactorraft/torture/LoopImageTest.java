package io.reactorraft.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("campaign")
class LoopImageTest {
    /** Each new mount namespace of the machine inherits our mounts, and keeps them after we have unmounted ours. */
    @Test
    void aCopyShowsTheLatestFilesWhileTheCopyBeforeIsStillMounted(@TempDir Path work)
            throws IOException, InterruptedException {
        String whyNot = LoopImage.whyNot();
        assumeTrue(whyNot.isEmpty(), whyNot);
        Path copy = work.resolve("copy.img");

        try (LoopImage disk = LoopImage.make(work.resolve("disk.img"), work.resolve("disk"))) {
            writeAndCopy(disk, "25", copy);
            try (LoopImage before = LoopImage.mount(copy, work.resolve("before"))) {
                assertThat(before.mountPoint().resolve("term")).hasContent("25");

                writeAndCopy(disk, "45", copy);

                try (LoopImage latest = LoopImage.mount(copy, work.resolve("latest"))) {
                    assertThat(latest.mountPoint().resolve("term")).hasContent("45");
                }
            }
        }
    }

    private static void writeAndCopy(LoopImage disk, String term, Path copy) throws IOException, InterruptedException {
        Files.writeString(disk.mountPoint().resolve("term"), term);
        Sandbox.run("sync", "--file-system", disk.mountPoint().toString());
        disk.copyTo(copy);
    }
}
