package io.reactorraft.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftStatus;
import io.reactorraft.Role;
import io.reactorraft.internal.leadership.LeadershipBroadcaster;
import io.reactorraft.internal.status.Broadcaster;
import io.reactorraft.internal.status.StatusStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** Streams are opened while a subscriber blocks the signal thread. That thread runs only when a test unblocks it. */
class WaitingStreamsTest {
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final SerialQueue signals = new SerialQueue(Schedulers.fromExecutor(thread::add));
    private final LeadershipBroadcaster leadership = new LeadershipBroadcaster("default", signals);

    private void unblock() {
        while (!thread.isEmpty()) {
            thread.remove().run();
        }
    }

    @Test
    void cancelledStreamsLeaveNothingBeyondTheLimit() {
        Flux<?> peers = new Broadcaster<String>(signals).flux();
        Flux<RaftStatus> statuses = StatusStream.of(
                peers,
                () -> {
                    throw new AssertionError("a cancelled stream reads no status");
                },
                Mono.never(),
                signals);
        for (Flux<?> stream : List.of(leadership.flux(), peers, statuses)) {
            long doneBefore = signals.done();
            for (int i = 0; i < 3 * WaitingStreams.MAX_BACKLOG; i++) {
                stream.subscribe().dispose();
            }
            unblock();
            assertThat(signals.done() - doneBefore).isEqualTo(WaitingStreams.MAX_BACKLOG + 1);
        }
    }

    @Test
    @Tag("slow")
    void oneStreamTooManyIsRefusedUntilAnotherIsCancelled() {
        List<Integer> served = new ArrayList<>();
        int most = WaitingStreams.MAX_BACKLOG + WaitingStreams.MAX_WAITING;
        List<Disposable> open = IntStream.range(0, most)
                .mapToObj(number -> leadership.flux().take(1).subscribe(_ -> served.add(number)))
                .toList();
        StepVerifier.create(leadership.flux())
                .expectError(RaftException.Overloaded.class)
                .verify(Duration.ofSeconds(60));

        open.getLast().dispose();
        leadership.flux().take(1).subscribe(_ -> served.add(most - 1));
        unblock();

        assertThat(served).isEqualTo(IntStream.range(0, most).boxed().toList());
    }

    @Test
    void aStreamThatHasWaitedGetsNoOutdatedValue() {
        for (int i = 0; i <= WaitingStreams.MAX_BACKLOG; i++) {
            leadership.flux().subscribe().dispose();
        }
        leadership.publish(new Leadership("default", 7, Role.FOLLOWER, null));

        StepVerifier.create(leadership.flux().map(Leadership::term).take(1))
                .then(this::unblock)
                .expectNext(7L)
                .expectComplete()
                .verify(Duration.ofSeconds(60));
    }

    @Test
    void aStreamThatHasWaitedGetsEveryChangeAfterItsSubscription() {
        for (int i = 0; i <= WaitingStreams.MAX_BACKLOG; i++) {
            leadership.flux().subscribe().dispose();
        }
        leadership.publish(new Leadership("default", 1, Role.FOLLOWER, null));

        StepVerifier.create(leadership.flux().map(Leadership::term).take(3))
                .then(() -> leadership.publish(new Leadership("default", 2, Role.FOLLOWER, null)))
                .then(() -> leadership.publish(new Leadership("default", 3, Role.FOLLOWER, null)))
                .then(this::unblock)
                .expectNext(1L, 2L, 3L)
                .expectComplete()
                .verify(Duration.ofSeconds(10));
    }
}
