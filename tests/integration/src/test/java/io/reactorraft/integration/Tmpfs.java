package io.reactorraft.integration;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small file system in memory. It needs root; without that, the test is skipped. */
record Tmpfs(Path path) {

    static Tmpfs mount(Path path, int mebibytes) throws IOException, InterruptedException {
        Files.createDirectories(path);
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", path.toString()),
                "this machine mounts no tmpfs");
        return new Tmpfs(path);
    }

    long usedBytes() {
        File root = path.toFile();
        return root.getTotalSpace() - root.getFreeSpace();
    }

    /** Writes to a file until the disk takes no more. */
    static void fill(Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            try {
                while (true) {
                    out.write(new byte[4_096]);
                }
            } catch (IOException full) {
                return;
            }
        }
    }

    void unmount() throws IOException, InterruptedException {
        run("umount", "-l", path.toString());
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }
}
