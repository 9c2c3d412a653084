package io.reactorraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.proto.Remembered;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Result.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RememberedResultsTest {

    private final RememberedResults results = new RememberedResults();
    private final SplittableRandom random = new SplittableRandom(7);

    /** Through many chunks and growths: everything that was not forgotten is found as it was, and nothing else. */
    @Test
    void whatWasAddedIsFoundUntilItIsForgotten() {
        ArrayDeque<Remembered> expected = new ArrayDeque<>();
        List<Remembered> forgotten = new ArrayList<>();
        for (int n = 0; n < 60_000; n++) {
            if (random.nextInt(n < 40_000 ? 4 : 2) == 0 && !expected.isEmpty()) {
                assertThat(results.oldestMillis()).isEqualTo(expected.getFirst().getTimeMillis());
                assertThat(results.removeOldest()).isEqualTo(expected.getFirst());
                forgotten.add(expected.removeFirst());
            } else {
                Remembered next = any();
                results.add(next);
                expected.add(next);
            }
        }
        assertThat(results.size()).isEqualTo(expected.size());
        expected.forEach(each -> assertThat(results.find(each.getKey())).isEqualTo(each));
        forgotten.forEach(each -> assertThat(results.find(each.getKey())).isNull());
    }

    @Test
    void whatWasCapturedStaysAsItWas() {
        List<Remembered> expected = new ArrayList<>();
        for (int n = 0; n < 3_000; n++) {
            Remembered next = any();
            results.add(next);
            expected.add(next);
        }
        for (int n = 0; n < 1_500; n++) {
            results.removeOldest();
        }
        RememberedResults.Captured captured = results.captured();
        for (int n = 0; n < 1_500; n++) {
            results.removeOldest();
            results.add(any());
        }
        List<Remembered> found = new ArrayList<>();
        captured.oldestFirst().forEachRemaining(found::add);
        assertThat(found).isEqualTo(expected.subList(1_500, 3_000));
    }

    private Remembered any() {
        boolean done = random.nextBoolean();
        return Remembered.newBuilder()
                .setKey(IdempotencyKey.bytes(new UUID(random.nextLong(), random.nextLong())))
                .setFingerprint(random.nextLong())
                .setTimeMillis(random.nextLong(1L << 45))
                .setResult(Result.newBuilder()
                        .setOutcome(done ? Outcome.DONE : Outcome.CONDITION_FAILED)
                        .setRevision(random.nextLong(1L << 50))
                        .setDeleted(done ? random.nextInt(2) : 0)
                        .setTerm(done ? random.nextLong(1L << 40) : 0)
                        .setIndex(done ? random.nextLong(1L << 50) : 0))
                .build();
    }

    @Test
    void aKeyOfAnotherLengthIsNoReasonToStop() {
        results.add(any().toBuilder().setKey(ByteString.copyFromUtf8("short")).build());
        assertThat(results.find(ByteString.copyFromUtf8("short"))).isNotNull();
    }
}
