package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.wal.fixtures.BeforeSync;
import io.reactorraft.wal.fixtures.OtherJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** A page that cannot be read or written fails as a write does: the log says so and ends, and the JVM goes on. */
class BrokenPagesTest {

    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void filesThatWereCutShortEndTheLogAndNotTheProcess() throws Exception {
        String said = new OtherJvm().run(CutShort.class, directory).last();

        assertThat(said)
                .matches("read: java.io.IOException: .*\\.cq4.* \\| written: (java.io.IOException: .*\\.cq4.*)"
                        + " \\| after: \\1 \\| closed: done");
    }

    /** Half of the entries stand in the full segment by then. */
    @Test
    void anErrorInTheMidstOfAWriteIsNoRefusalWhateverItsType() {
        AtomicBoolean isLost = new AtomicBoolean();
        ChronicleLogStore store = Logs.open(directory, Logs.SMALL, new BeforeSync(() -> {
            if (isLost.getAndSet(false)) {
                throw new IllegalArgumentException("no such position");
            }
        }));
        isLost.set(true);

        StepVerifier.create(store.append(Logs.GROUP, Logs.UNCHANGED, Logs.entries(1, 400, 1_000)))
                .expectError(IOException.class)
                .verify(Logs.SOON);
        StepVerifier.create(store.append(Logs.GROUP, Logs.hardState(2, "n1", 0), List.of()))
                .expectError(IOException.class)
                .verify(Logs.SOON);
        Logs.close(store);
    }

    @Test
    void whatChronicleMeetsOnALostPageIsAnErrorOfTheFile() {
        AtomicBoolean isLost = new AtomicBoolean();
        ChronicleLogStore store = Logs.open(directory, Logs.SMALL, new BeforeSync(() -> {
            if (isLost.get()) {
                throw new IllegalStateException("no header");
            }
        }));
        isLost.set(true);

        StepVerifier.create(store.append(Logs.GROUP, Logs.UNCHANGED, Logs.entries(1, 1, 10))
                        .onErrorResume(failed -> store.close().then(Mono.error(failed))))
                .expectErrorSatisfies(failed -> assertThat(failed)
                        .isInstanceOf(IOException.class)
                        .hasMessageMatching(".*\\.cq4 cannot be read or written: .*no header"))
                .verify(Logs.SOON);
    }
}
