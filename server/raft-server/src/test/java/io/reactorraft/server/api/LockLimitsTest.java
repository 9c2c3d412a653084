package io.reactorraft.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.serving.ClientSessions.Answer;
import io.reactorraft.coordination.internal.serving.ClientSessions.Holder;
import io.reactorraft.coordination.internal.serving.ClientSessions.Kind;
import io.reactorraft.coordination.internal.serving.ClientSessions.Outcome;
import io.reactorraft.coordination.internal.serving.ClientSessions.Request;
import io.reactorraft.server.member.FakeNode;
import io.reactorraft.server.store.KeyValueStore;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Clients reach each limit of their locks, and others go on. */
class LockLimitsTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final FakeNode node = new FakeNode(new KeyValueStore());
    private final ClientSessions sessions = node.clientSessions();

    @AfterEach
    void stop() {
        node.stop().block(SOON);
    }

    @Test
    void aSessionThatLeavesOutTooManyNumbersIsRefusedAlone() {
        long session = open();
        for (int gaps = 0; gaps < 1_000; gaps++) {
            answer(sessions.release(request(session, 1 + 2 * gaps)));
        }
        assertThatThrownBy(() -> answer(sessions.take(request(session, 5_000), Duration.ZERO)))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("left out too many numbers");
        assertThat(answer(sessions.release(request(session, 5_000))).outcome())
                .as("no limit refuses a release")
                .isEqualTo(Outcome.DONE);
        assertThat(answer(sessions.take(request(open(), 5_000), Duration.ZERO)).outcome())
                .isEqualTo(Outcome.DONE);
    }

    @Test
    void thereIsOneSessionTooMany() {
        long first = open();
        for (int i = 1; i < 10_000; i++) {
            open();
        }
        assertThatThrownBy(this::open).isInstanceOf(RaftException.Overloaded.class);
        answer(sessions.end(first));
        assertThat(open()).isGreaterThan(first);
    }

    @Test
    void aLongQueueIsShownInPart() {
        long session = open();
        for (int i = 1; i <= 102; i++) {
            sessions.take(request(session, i), SOON).subscribe();
        }
        Holder holder =
                Objects.requireNonNull(sessions.holder(Kind.LOCK, "stock").block(SOON));
        assertThat(holder.waitingCount()).isEqualTo(101);
        assertThat(holder.waiting()).hasSize(100);
    }

    private long open() {
        return answer(sessions.open("test", Duration.ofSeconds(15))).number();
    }

    private static Request request(long session, long number) {
        return new Request(Kind.LOCK, "stock", session, number);
    }

    private static Answer answer(Mono<Answer> asked) {
        return Objects.requireNonNull(asked.block(SOON));
    }
}
