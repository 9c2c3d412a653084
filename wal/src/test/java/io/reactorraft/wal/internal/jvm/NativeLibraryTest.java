package io.reactorraft.wal.internal.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.Logs;
import io.reactorraft.wal.WalConfig;
import io.reactorraft.wal.fixtures.OtherJvm;
import java.nio.file.Path;
import net.openhft.posix.PosixAPI;
import net.openhft.posix.internal.PosixAPIHolder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chronicle's native library is loaded when somebody calls it, and nobody calls it in vain. */
class NativeLibraryTest {

    @TempDir
    Path directory;

    /** In a process of its own, whose other tests have not loaded it. */
    static final class WriteWithoutIt {
        public static void main(String[] directory) {
            ChronicleLogStore store = Logs.open(Path.of(directory[0]), WalConfig.defaults());
            Logs.append(store, Logs.entries(1, 10, 100));
            String state = PosixAPIHolder.POSIX_API == null ? "not loaded" : "loaded";
            Logs.close(store);
            System.out.println(state + ", process " + PosixAPI.posix().getpid() + " of "
                    + ProcessHandle.current().pid());
        }
    }

    @Test
    @Tag("slow")
    void aLogIsWrittenWithoutItAndOthersGetTheRealOne() throws Exception {
        String said = new OtherJvm().run(WriteWithoutIt.class, directory).last();

        assertThat(said).matches("not loaded, process ([0-9]+) of \\1");
    }

    @Test
    void aCallWhileChronicleIsInitialisedIsMade() {
        JvmFlags.prepare();
        PosixAPIHolder.POSIX_API = null;
        long[] process = new long[1];

        NativeLibrary.postponeDuring(() -> process[0] = PosixAPI.posix().getpid());

        assertThat(process[0]).isEqualTo(ProcessHandle.current().pid());
        assertThat(PosixAPI.posix().getpid()).isEqualTo((int) process[0]);
    }

    @Test
    void aLibraryThatIsLoadedStays() {
        JvmFlags.prepare();
        PosixAPI loaded = PosixAPI.posix();

        NativeLibrary.postponeDuring(() -> assertThat(PosixAPI.posix()).isSameAs(loaded));

        assertThat(PosixAPI.posix()).isSameAs(loaded);
    }
}
