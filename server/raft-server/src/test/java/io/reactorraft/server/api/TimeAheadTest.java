package io.reactorraft.server.api;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.server.member.FakeNode;
import io.reactorraft.server.store.ClientBytes;
import io.reactorraft.server.store.IdempotencyKey;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.Watches;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** The cluster's clock is ahead: a new key looks old, and the refusal says why. */
class TimeAheadTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Alarm AHEAD = new Alarm(Alarm.Kind.TIME_AHEAD, "the time of the log is ahead");

    private final KeyValueStore store = new KeyValueStore();
    private final FakeNode node = new FakeNode(store);

    @Test
    void theRefusalOfAKeyNamesTheAlarm() {
        node.time(NOW.plus(Duration.ofDays(1)));
        expectRefusal(node, "look first");
        expectRefusal(withAlarm(), "see the alarm time-ahead");
    }

    private void expectRefusal(RaftNode<Command, Result> asked, String end) {
        UUID key = new UUID(NOW.toEpochMilli() << 16 | 7 << 12, 1);
        Command put = Commands.put(Key.of("a"), ByteString.EMPTY, Commands.always());
        Watches watches = new Watches(store, Schedulers.parallel(), ClientBytes.ofProcess());
        Replica replica = new Replica(asked, store, watches, node.clientSessions(), "test");
        Operations.change(replica, Commands.once(IdempotencyKey.bytes(key), put), SOON)
                .as(StepVerifier::create)
                .expectErrorMatches(refused -> refused instanceof Problem problem
                        && problem.type() == ProblemType.IDEMPOTENCY_KEY_EXPIRED
                        && String.valueOf(problem.getMessage()).contains(end)
                        && String.valueOf(problem.getMessage()).contains("time-ahead") == (asked != node))
                .verify(SOON);
    }

    /** The same node, with the alarm raised. */
    @SuppressWarnings("unchecked")
    private RaftNode<Command, Result> withAlarm() {
        return (RaftNode<Command, Result>) Proxy.newProxyInstance(
                RaftNode.class.getClassLoader(),
                new Class<?>[] {RaftNode.class},
                (self, method, args) -> method.getName().equals("status") ? alarmed() : method.invoke(node, args));
    }

    private RaftStatus alarmed() {
        RaftStatus now = node.status();
        return new RaftStatus(
                now.leadership(),
                now.firstIndex(),
                now.lastIndex(),
                now.lastTerm(),
                now.commitIndex(),
                now.appliedIndex(),
                now.peers(),
                List.of(AHEAD),
                now.timers(),
                List.of(),
                RaftStatus.Rules.UNKNOWN,
                List.of(),
                now.takenNanos());
    }
}
