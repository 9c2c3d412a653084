package io.reactorraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Committed;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The quota counts what entries take in memory, however small they are. */
@Tag("slow")
class StoreMemoryTest {

    private static final long QUOTA = 32L << 20;

    /** Room for the classes and for the collector. */
    private static final long BESIDE_THE_STORE = 24L << 20;

    @Test
    void aStoreOfSmallEntriesIsFullBeforeItsHeapIs() throws IOException, InterruptedException {
        long heap = StoreSettings.heapBytes(QUOTA, StoreSettings.AT_FIRST.getHistory()) + BESIDE_THE_STORE;

        assertFills(QUOTA, 2, "-Xmx" + heap);
    }

    /** G1 gives whole regions of 1 MiB to an array of more than half a region. */
    @ParameterizedTest
    @ValueSource(ints = {513 << 10, 1 << 20})
    void aStoreOfLargeValuesIsFullBeforeAHeapOfG1Is(int valueBytes) throws IOException, InterruptedException {
        long heap = StoreSettings.heapBytes(4 * QUOTA, StoreSettings.AT_FIRST.getHistory()) + BESIDE_THE_STORE;

        assertFills(4 * QUOTA, valueBytes, "-Xmx" + heap, "-XX:-UseSerialGC", "-XX:+UseG1GC");
    }

    private static void assertFills(long quota, int valueBytes, String... flags)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(Java.quick()
                        .with(flags)
                        .with("-XX:+ExitOnOutOfMemoryError", "-Dquota=" + quota, "-DvalueBytes=" + valueBytes)
                        .running(Fills.class))
                .redirectErrorStream(true)
                .start();

        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(said).isZero();
        assertThat(said).contains("OVER_QUOTA");
    }

    static final class Fills {
        private final KeyValueStore store = new KeyValueStore();
        private long index;

        private Fills() {}

        private Result.Outcome apply(Command command) {
            return store.apply(new Committed<>(1, ++index, Instant.EPOCH, 1, command))
                    .getOutcome();
        }

        public static void main(String[] arguments) {
            Fills fills = new Fills();
            fills.apply(Commands.set(SettingsChange.newBuilder()
                    .setQuotaBytes(Long.getLong("quota"))
                    .build()));
            Result.Outcome outcome = Result.Outcome.DONE;
            while (outcome == Result.Outcome.DONE) {
                ByteString value = ByteString.copyFrom(new byte[Integer.getInteger("valueBytes")]);
                outcome = fills.apply(Commands.put(Key.of("lamp/" + fills.index), value, Commands.always()));
            }
            System.out.println(outcome + " after " + fills.index);
        }
    }
}
