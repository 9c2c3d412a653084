package io.reactorraft.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.client.internal.connection.Failure;
import org.junit.jupiter.api.Test;
import reactor.test.publisher.PublisherProbe;

/** The two orders in which a timeout and a try on another thread can meet. */
class CallTest {
    private final Call call = new Call(Call.Effect.REPEATABLE);
    private final PublisherProbe<String> request = PublisherProbe.empty();

    @Test
    void aWriteThatWasReportedAsNotAppliedIsNeverSent() {
        assertThat(call.conclude(Failure.unreachable("late"))).isInstanceOf(RaftException.NotLeader.class);

        call.sending(request.mono()).subscribe();

        request.assertWasNotSubscribed();
    }

    @Test
    void aWriteThatWasSentHasAnUnknownOutcome() {
        call.sending(request.mono()).subscribe();

        assertThat(call.conclude(Failure.unreachable("late"))).isInstanceOf(RaftException.OutcomeUnknown.class);
    }
}
