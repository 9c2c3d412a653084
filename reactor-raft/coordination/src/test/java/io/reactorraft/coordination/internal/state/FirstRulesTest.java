package io.reactorraft.coordination.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.proto.SnapshotPart;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While version 1 is in force, a replica does exactly what one of commit {@code 5d91a31c} does. */
@Tag("slow")
class FirstRulesTest {
    /** What {@link #replay} gives with the classes of that commit. Never change it. */
    private static final long OF_THE_RELEASE = 571033589905273258L;

    @Test
    void aLogGivesTheAnswersSnapshotsAndHashesOfTheRelease() {
        assertThat(replay()).isEqualTo(OF_THE_RELEASE);
    }

    private static long replay() {
        RandomLog log = new RandomLog(1);
        CoordinationState state = new CoordinationState();
        Digest all = Digest.of(1);
        for (int i = 1; i <= 60_000; i++) {
            all.add(RandomLog.answer(state, log.next(1, state)));
            if (i % 5_000 == 0) {
                all.add(state.hash());
                state.snapshot()
                        .map(FirstRulesTest::inFormatOne)
                        .doOnNext(all::add)
                        .blockLast();
                state = RandomLog.restored(state);
            }
            if (i == 100 || i == 55_000) { // in a young group, and in an old one
                state.begunAnew(1);
            }
        }
        return all.value();
    }

    /** That release wrote format 1, which differs only in its number. */
    private static ByteString inFormatOne(ByteBuffer buffer) {
        try {
            SnapshotPart.Builder part = SnapshotPart.parseFrom(buffer).toBuilder();
            if (part.hasHeader()) {
                part.getHeaderBuilder().setFormat(1);
            }
            return part.build().toByteString();
        } catch (InvalidProtocolBufferException garbled) {
            throw new AssertionError(garbled);
        }
    }
}
