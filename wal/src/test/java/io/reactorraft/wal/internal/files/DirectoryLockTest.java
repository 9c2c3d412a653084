package io.reactorraft.wal.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.spi.StartRefusedException.Kind;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.Logs;
import io.reactorraft.wal.OpenElsewhere;
import io.reactorraft.wal.fixtures.OpenInOwnLoader;
import io.reactorraft.wal.fixtures.OtherJvm;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who has a directory is the kernel's to say; what {@code wal.lock} says is for people. */
class DirectoryLockTest {

    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void aDirectoryThatALiveProcessHasIsRefused() throws Exception {
        ChronicleLogStore store = Logs.open(directory);

        assertThat(openElsewhere())
                .startsWith("LOCKED " + directory + " is in use by process "
                        + ProcessHandle.current().pid() + " on ")
                .endsWith("; stop it, or use another directory");
        Logs.close(store);
    }

    /** Containers have process ids of their own, where the number that the file names may be anybody's. */
    @Test
    @Tag("slow")
    void aProcessOfAnotherContainerIsRefusedToo() throws Exception {
        String[] container = {"unshare", "--pid", "--fork", "--uts"};
        assumeTrue(ends(0, "unshare", "--pid", "--fork", "--uts", "true"), "needs the right to make namespaces");
        ChronicleLogStore store = Logs.open(directory);

        assertThat(openElsewhere(container)).startsWith("LOCKED " + directory);
        Logs.close(store);
    }

    /** Developer tools load an application's classes anew, and collect the loader before. */
    @Test
    @Tag("slow")
    void aSecondClassLoaderIsRefusedAndTakesNoLockWithIt() throws Exception {
        ChronicleLogStore store = Logs.open(directory);
        try (URLClassLoader loader = OpenInOwnLoader.loader()) {
            assertThat(OpenInOwnLoader.open(loader, directory.toString()))
                    .startsWith("LOCKED " + directory + " is in use by another log in this process");
        }
        for (int time = 0; time < 5; time++) {
            System.gc(); // what the refused one left open would be closed now, and the lock with it
        }

        assertThat(openElsewhere()).startsWith("LOCKED " + directory);
        Logs.close(store);
    }

    @Test
    void aFileThatNamesALiveProcessIsNoLock() throws IOException {
        Files.writeString(
                directory.resolve(DirectoryLock.FILE), ProcessHandle.current().pid() + " on this host\n");

        Logs.close(Logs.open(directory));
    }

    @Test
    void aProcessThatIsRefusedLeavesTheFileAsItWas() throws Exception {
        Logs.close(Logs.open(directory));
        Path file = directory.resolve(DirectoryLock.FILE);
        Files.writeString(file, "the last owner\n");

        Logs.assertRefused(
                Kind.FOREIGN,
                directory.toString(),
                () -> new ChronicleLogStore(Logs.SMALL)
                        .open(directory, "c1", "another")
                        .block(Logs.SOON));

        assertThat(file).hasContent("the last owner\n");
    }

    private static boolean ends(int with, String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == with;
        } catch (IOException notThere) {
            return false;
        }
    }

    /** Opens the directory in a process of its own; what it says about it. */
    private String openElsewhere(String... within) throws IOException, InterruptedException {
        return new OtherJvm().within(within).run(OpenElsewhere.class, directory).last();
    }
}
