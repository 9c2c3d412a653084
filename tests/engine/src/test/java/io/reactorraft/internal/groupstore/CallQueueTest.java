package io.reactorraft.internal.groupstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.threads.SerialQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

class CallQueueTest {

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final CallQueue queue = new CallQueue(new SerialQueue(time, Assertions::fail));
    private final List<String> answered = new ArrayList<>();

    /** Takes 2 s, and fails if it takes more than 3 s. */
    private Mono<Long> call(String name) {
        return Mono.delay(Duration.ofSeconds(2), time)
                .timeout(Duration.ofSeconds(3), time)
                .doOnNext(done -> answered.add(name));
    }

    @Test
    void callsRunOneAtATimeAndTheirTimeoutsLeaveOutTheWait() {
        List.of("a", "b", "c").forEach(name -> queue.inTurn(call(name)).subscribe());

        time.advanceTimeBy(Duration.ofSeconds(5));
        assertThat(answered).containsExactly("a", "b");
        time.advanceTimeBy(Duration.ofSeconds(1));
        assertThat(answered).containsExactly("a", "b", "c");
    }

    @Test
    void urgentWorkGoesFirstWithAllItsCalls() {
        queue.inTurn(call("running")).subscribe();
        queue.inTurn(call("waiting")).subscribe();
        queue.first(queue.inTurn(call("read")).then(queue.inTurn(call("write"))))
                .subscribe();

        time.advanceTimeBy(Duration.ofSeconds(8));

        assertThat(answered).containsExactly("running", "read", "write", "waiting");
    }

    @Test
    void aCancelRemovesAWaitingCallAndLetsARunningCallEnd() {
        Disposable running = queue.inTurn(call("running")).subscribe();
        Disposable waiting = queue.inTurn(call("cancelled")).subscribe();
        queue.inTurn(call("last")).subscribe();

        running.dispose();
        waiting.dispose();
        time.advanceTimeBy(Duration.ofSeconds(4));

        assertThat(answered).containsExactly("running", "last");
    }

    @Test
    void aCallBeyondTheLimitFailsAtOnce() {
        for (int calls = 0; calls <= CallQueue.MAX_WAITING; calls++) {
            queue.inTurn(call("fits")).subscribe();
        }

        StepVerifier.create(queue.inTurn(call("too many")))
                .expectErrorMessage("64 calls already wait for the store")
                .verify(Duration.ofMinutes(1));
    }
}
