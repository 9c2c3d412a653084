package io.reactorraft.coordination.internal.replica;

import io.reactorraft.coordination.VirtualGroup;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.LockTable;
import io.reactorraft.coordination.proto.SessionNews;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import reactor.core.Exceptions;
import reactor.test.StepVerifier;

/** What a replica tells the owner of a session. */
class SessionFeedsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final VirtualGroup group = new VirtualGroup();

    @Test
    void aLateSubscriberIsToldTheGrantsOfItsOwnSessionAndThenItsEnd() {
        group.takeElsewhere("orders");
        long session = group.takeElsewhere("stock");
        Backend backend = new ReplicaBackend(group, group.workers(), Limits.DEFAULT_SESSION_TIME);

        StepVerifier.create(backend.news(session))
                .expectNextMatches(news -> news.getGranted().getFence() == session + 1)
                .then(() -> group.commit(Commands.end(session)))
                .expectNextMatches(SessionNews::hasEnded)
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    void aSubscriberThatReadsNothingIsCutOff() {
        SessionFeeds feeds = new SessionFeeds(group, group.workers());

        StepVerifier.create(feeds.of(1), 0)
                .then(() -> LongStream.rangeClosed(0, SessionFeeds.MAX_WAITING)
                        .forEach(number -> feeds.granted(new LockTable.Request(1, number), number)))
                .thenRequest(Long.MAX_VALUE)
                .expectNextCount(SessionFeeds.MAX_WAITING)
                .expectErrorMatches(Exceptions::isOverflow)
                .verify(PATIENCE);
    }
}
