package io.reactorraft.server.cli.offline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Committed;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.proto.BackupHeader;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result.Outcome;
import io.reactorraft.server.store.IdempotencyKey;
import io.reactorraft.server.store.KeyValueStore;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RestoreCommandTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration YEAR = Duration.ofDays(365);

    private final KeyValueStore store = new KeyValueStore();
    private long index;

    private Outcome apply(Instant time, UUID key) {
        Command put = Commands.put(Key.of("a"), ByteString.EMPTY, Commands.always());
        return store.apply(new Committed<>(1, ++index, time, 1, Commands.once(IdempotencyKey.bytes(key), put)))
                .getOutcome();
    }

    @Test
    void aBackupOfAClusterWhoseClockWasAheadTakesNewKeys() {
        assertThat(apply(NOW.plus(YEAR), new UUID(4 << 12, 1))).isEqualTo(Outcome.DONE);
        assertThat(apply(NOW.plus(YEAR.multipliedBy(2)), new UUID(4 << 12, 2)))
                .as("the first key is forgotten")
                .isEqualTo(Outcome.DONE);
        RestoreCommand.correctTime(
                store,
                BackupHeader.newBuilder().setTimeMillis(NOW.toEpochMilli()).build());
        Instant later = NOW.plus(Duration.ofHours(1));
        assertThat(apply(later, new UUID(later.toEpochMilli() << 16 | 7 << 12, 3)))
                .isEqualTo(Outcome.DONE);
    }
}
