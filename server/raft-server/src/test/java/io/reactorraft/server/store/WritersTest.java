package io.reactorraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Result.Outcome;
import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Numbered changes are made once, in bounded memory. */
class WritersTest {

    private StoreFixture fixture = new StoreFixture();

    private static Command put(String key, String value) {
        return Commands.put(Key.of(key), ByteString.copyFromUtf8(value), Commands.always());
    }

    private Result write(long writer, long number, long settled) {
        return fixture.apply(Commands.numbered(writer, number, settled, put("k", "v" + number)));
    }

    /** Replicas of release 0.8 ignore the opener, and must have the same hash. */
    @Test
    void theOpenerIsKeptInSnapshotsButIsNotHashed() {
        StoreFixture without = new StoreFixture();
        without.apply(Commands.openWriter(7, 0));
        fixture.apply(Commands.openWriter(7, 41));

        assertThat(fixture.restored().store.openerOf(7)).isEqualTo(41);
        assertThat(fixture.store.hash()).isEqualTo(without.store.hash());
        fixture.apply(Commands.closeWriter(7));
        assertThat(fixture.store.openerOf(7)).isNull();
    }

    @Test
    void copiesInAnyOrderAreMadeOnceAndGetTheFirstResultAlsoAfterASnapshot() {
        Random random = new Random(1);
        fixture.apply(Commands.openWriter(7, 0));
        List<Command> network = new ArrayList<>();
        TreeSet<Long> unanswered = new TreeSet<>();
        Map<Long, Result> first = new HashMap<>();
        long numbers = 0;
        while (numbers < 2_000 || !network.isEmpty()) {
            if (numbers < 2_000 && network.size() < 50) {
                unanswered.add(++numbers);
                Command write = Commands.numbered(7, numbers, unanswered.first() - 1, put("k", "v" + numbers));
                network.addAll(List.of(write, write, write));
            }
            Command arrives = network.remove(random.nextInt(network.size()));
            long number = arrives.getNumbered().getNumber();
            Result result = fixture.apply(arrives);
            if (unanswered.remove(number)) {
                assertThat(result.getOutcome()).isEqualTo(Outcome.DONE);
                first.put(number, result);
            } else if (result.getOutcome() != Outcome.NUMBER_SETTLED) {
                assertThat(result).isEqualTo(first.get(number));
            }
            if (random.nextInt(500) == 0) {
                fixture = fixture.restored();
            }
        }
        assertThat(fixture.store.revision()).isEqualTo(2_000);
    }

    @Test
    @Tag("slow")
    void aWriterThatSettlesLeavesOneResultHoweverMuchItWrites() {
        Writers writers = new Writers();
        writers.open(7, 0);
        for (long number = 1; number <= 3 * Writers.MAX_RESULTS; number++) {
            Command write = Commands.numbered(7, number, number - 1, put("k", ""));
            assertThat(writers.once(write.getNumbered(), change -> Result.getDefaultInstance())
                            .getOutcome())
                    .isEqualTo(Outcome.DONE);
        }
        assertThat(writers.capture().get(0).getResultsCount()).isEqualTo(1);
    }

    @Test
    void wrongNumbersChangeNothing() {
        fixture.apply(Commands.openWriter(7, 0));
        write(7, 2, 1);

        assertThat(write(7, 1, 0).getOutcome()).isEqualTo(Outcome.NUMBER_SETTLED);
        assertThat(write(7, Commands.WRITER_WINDOW + 2, 1).getOutcome()).isEqualTo(Outcome.NUMBER_AHEAD);
        assertThat(fixture.apply(Commands.numbered(7, 2, 1, put("k", "other"))).getOutcome())
                .isEqualTo(Outcome.NUMBER_REUSED);
        assertThat(write(8, 1, 0).getOutcome()).isEqualTo(Outcome.WRITER_ENDED);
        fixture.apply(Commands.closeWriter(7));
        assertThat(write(7, 2, 1).getOutcome()).isEqualTo(Outcome.WRITER_ENDED);
        assertThat(fixture.store.revision()).isEqualTo(1);
    }

    @Test
    void aLateCopyOfAWriteThatAFullStoreRefusedIsRefusedToo() {
        fixture.apply(
                Commands.set(SettingsChange.newBuilder().setQuotaBytes(1 << 20).build()));
        fixture.apply(Commands.openWriter(7, 0));
        fixture.put("large", "x".repeat(600_000));
        Command write = Commands.numbered(7, 1, 0, put("k", "x".repeat(600_000)));
        assertThat(fixture.apply(write).getOutcome()).isEqualTo(Outcome.OVER_QUOTA);

        fixture.delete("large");

        assertThat(fixture.apply(write).getOutcome()).isEqualTo(Outcome.OVER_QUOTA);
    }

    @Test
    void oneWriterTooManyEndsTheLeastRecentlyUsedAlsoAfterASnapshot() {
        for (long writer = 1; writer <= Writers.MAX_WRITERS; writer++) {
            fixture.apply(Commands.openWriter(writer, 0));
        }
        write(1, 1, 0);
        fixture = fixture.restored();

        fixture.apply(Commands.openWriter(Writers.MAX_WRITERS + 1, 0));

        assertThat(fixture.store.writers()).isEqualTo(Writers.MAX_WRITERS);
        assertThat(write(2, 1, 0).getOutcome()).isEqualTo(Outcome.WRITER_ENDED);
        assertThat(write(1, 2, 1).getOutcome()).isEqualTo(Outcome.DONE);
    }

    @Test
    void oneResultTooManyEndsTheLeastRecentlyUsedWriter() {
        int each = Writers.MAX_RESULTS / 10;
        for (long writer = 1; writer <= 10; writer++) {
            fixture.apply(Commands.openWriter(writer, 0));
            for (long number = 1; number <= each; number++) {
                fixture.apply(Commands.numbered(writer, number, 0, Commands.delete(Key.of("k"), Commands.always())));
            }
        }
        assertThat(fixture.store.writers()).isEqualTo(10);

        assertThat(write(10, each + 1, 0).getOutcome()).isEqualTo(Outcome.DONE);

        assertThat(fixture.store.writers()).isEqualTo(9);
        assertThat(write(1, 1, 0).getOutcome()).isEqualTo(Outcome.WRITER_ENDED);
    }

    @Test
    void aBackupIsTheSnapshotOfAStoreThatNeverHadAWriter() {
        StoreFixture plain = new StoreFixture();
        plain.put("k", "v1");
        fixture.apply(Commands.openWriter(7, 0));
        write(7, 1, 0);

        assertThat(fixture.store.hash()).isNotEqualTo(plain.store.hash());
        assertThat(buffers(fixture.store.backup())).isEqualTo(buffers(plain.store.snapshot()));
    }

    private static List<ByteBuffer> buffers(Flux<ByteBuffer> snapshot) {
        return snapshot.toStream().toList();
    }

    @Test
    void aCallerWithTooManyResultsLosesItsOldestWriterThatHasResults() {
        Writers writers = new Writers();
        writers.open(1, 40);
        writers.open(2, 41);
        writers.open(3, 41);
        writers.open(4, 41);
        leaveUnsettled(writers, 1, 1);
        leaveUnsettled(writers, 3, Writers.MAX_RESULTS_OF_CALLER / 2);
        leaveUnsettled(writers, 4, Writers.MAX_RESULTS_OF_CALLER / 2);
        assertThat(writers.surplusOf(41)).isZero();

        leaveUnsettled(writers, 4, Writers.MAX_RESULTS_OF_CALLER / 2 + 1);
        Writers restored = new Writers();
        writers.capture().forEach(restored::add);
        assertThat(restored.surplusOf(40)).isZero();
        assertThat(restored.surplusOf(41)).isEqualTo(3);

        restored.close(3);
        assertThat(restored.exceedsShare(41)).isFalse();
    }

    private static void leaveUnsettled(Writers writers, long writer, int count) {
        Command put = put("k", "");
        for (long number = 1; number <= count; number++) {
            writers.once(Commands.numbered(writer, number, 0, put).getNumbered(), _ -> Result.getDefaultInstance());
        }
    }
}
