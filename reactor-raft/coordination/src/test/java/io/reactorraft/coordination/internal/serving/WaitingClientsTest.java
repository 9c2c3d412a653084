package io.reactorraft.coordination.internal.serving;

import static io.reactorraft.coordination.internal.session.WaitsTest.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.VirtualGroup;
import io.reactorraft.coordination.internal.replica.Attachment;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.serving.ClientSessions.Answer;
import io.reactorraft.coordination.internal.serving.ClientSessions.Kind;
import io.reactorraft.coordination.internal.serving.ClientSessions.Outcome;
import io.reactorraft.coordination.internal.serving.ClientSessions.Request;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.LockTable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client waits for a lock on a member that lags or is cut off. */
class WaitingClientsTest {
    private static final Duration MOMENT = Duration.ofMillis(100);

    private final VirtualGroup group = new VirtualGroup();
    private final ClientSessions sessions = new GroupSessions(group, group.workers()).start();
    private final long holder = group.takeElsewhere("stock");
    private final List<ByteBuffer> beforeTheClient = group.snapshot();
    private final long client = group.commit(Commands.openForClient("client", Limits.MAX_SESSION_MILLIS, 0))
            .getNumber();

    @Test
    void aGrantBeforeTheMemberHasCaughtUpIsTold() {
        CompletableFuture<Answer> told = take();

        group.commit(Commands.end(holder));
        group.pass(MOMENT);

        assertThat(told).isCompletedWithValueMatching(answer -> answer.outcome() == Outcome.DONE);
    }

    @Test
    void aListenerThatComesLateIsShownWhatItMissed() {
        WaitingClients waiting = new WaitingClients();
        CompletableFuture<Answer> told =
                waiting.add(new LockTable.Request(holder, 1)).asMono().toFuture();

        new Attachment(group, group.workers(), Limits.DEFAULT_SESSION_TIME, List.of(waiting)).listen();

        assertThat(told).isCompletedWithValueMatching(answer -> answer.outcome() == Outcome.DONE);
    }

    @Test
    void aSnapshotFromBeforeTheSessionDoesNotEndIt() {
        CompletableFuture<Answer> told = take();

        group.load(beforeTheClient);
        group.pass(MOMENT);
        assertThat(told).isNotDone();

        group.commit(Commands.end(client));
        group.load(group.snapshot());
        group.pass(MOMENT);
        assertThat(told).isCompletedWithValue(new Answer(Outcome.ENDED, 0));
    }

    @Test
    void aMemberThatIsCutOffSendsItsClientsAwayEachTime() {
        for (int outage = 0; outage < 2; outage++) {
            CompletableFuture<Answer> told = take();
            group.loseMajority();

            group.pass(GroupSessions.MAX_SILENCE);

            assertThat(failure(told))
                    .isInstanceOf(RaftException.OutcomeUnknown.class)
                    .hasMessageContaining("repeat it on another member");
            assertThat(group.requests()).as("the client keeps its place").isEqualTo(2);
            group.mend();
        }
    }

    @Test
    void anElectionEndsNoWait() {
        CompletableFuture<Answer> told = take();
        group.loseMajority();
        group.pass(Duration.ofSeconds(3));
        group.mend();

        group.pass(Duration.ofMinutes(1));

        assertThat(told).isNotDone();
    }

    private CompletableFuture<Answer> take() {
        CompletableFuture<Answer> told = sessions.take(new Request(Kind.LOCK, "stock", client, 1), Duration.ofHours(1))
                .toFuture();
        group.pass(MOMENT);
        assertThat(told).isNotDone();
        return told;
    }
}
