package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.proto.Payload;
import java.time.Instant;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EntryStampTest {
    private static final long NOW = 1_800_000_000_000L;

    private final GroupClock clock = new GroupClock(() -> Instant.ofEpochMilli(NOW), () -> 0, () -> 0);

    @Test
    void aStampedCommandIsWhatProtobufMakesOfIt() {
        Random random = new Random(22);
        for (int i = 0; i < 1_000; i++) {
            byte[] body = new byte[random.nextInt(300)];
            random.nextBytes(body);
            Payload draft = Payload.newBuilder()
                    .setSessionId(random.nextInt(3))
                    .setSequence(random.nextInt(3) * 1_000L)
                    .setSettled(random.nextInt(2))
                    .setFollowers(random.nextInt(300))
                    .setBody(ByteString.copyFrom(body))
                    .build();
            int rules = random.nextInt(3) * 100;
            Payload whole =
                    draft.toBuilder().setTimeMillis(NOW).setRulesVersion(rules).build();
            assertThat(new EntryStamp(rules, clock).on(draft)).isEqualTo(whole.toByteString());
        }
    }

    @Test
    void aMemberCannotSetTheTimeOrTheRulesOfItsCommand() throws Exception {
        Payload draft = Payload.newBuilder().setTimeMillis(5).setRulesVersion(9).build();
        Payload stamped = Payload.parseFrom(new EntryStamp(2, clock).on(draft));
        assertThat(stamped.getTimeMillis()).isEqualTo(NOW);
        assertThat(stamped.getRulesVersion()).isEqualTo(2);
    }

    @Test
    void onlyASettingRaisesTheRules() throws Exception {
        Payload.Builder draft = Payload.newBuilder().setRulesVersion(9);
        assertThat(rules(draft.setKind(Payload.Kind.SETTING))).isEqualTo(9);
        assertThat(rules(draft.setKind(Payload.Kind.SESSION_OPEN))).isEqualTo(2);
        assertThat(rules(draft.setKind(Payload.Kind.SETTING).setRulesVersion(1)))
                .isEqualTo(2);
    }

    @Test
    void commandsOfABatchShareATimeUntilAnotherEntryComesBetweenThem() throws Exception {
        AtomicLong millis = new AtomicLong(NOW);
        EntryStamp stamp =
                new EntryStamp(1, new GroupClock(() -> Instant.ofEpochMilli(millis.get()), () -> 0, () -> 0));
        Payload command = Payload.getDefaultInstance();
        ByteString first = stamp.on(command);
        millis.set(NOW - 100_000);
        assertThat(stamp.on(command)).isEqualTo(first);

        stamp.on(Payload.newBuilder().setKind(Payload.Kind.TIME).build());
        assertThat(Payload.parseFrom(stamp.on(command)).getTimeMillis()).isEqualTo(NOW - 100_000);
    }

    private int rules(Payload.Builder draft) throws Exception {
        return Payload.parseFrom(new EntryStamp(2, clock).on(draft.build())).getRulesVersion();
    }
}
