package io.reactorraft.server.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.process.Signal;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SignalInboxTest {
    private static final Signal TERM = new Signal("TERM", 15);

    private final SignalInbox inbox = new SignalInbox();

    @Test
    void aSignalInterruptsTheWaitButNotTheRelease() {
        inbox.post(TERM);
        assertThat(Thread.currentThread().isInterrupted()).isTrue();
        assertThat(inbox.stopInterrupting()).isEqualTo(TERM);
        inbox.post(TERM);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void signalsBeyondTheCapacityAreDropped() throws InterruptedException {
        assertThat(inbox.stopInterrupting()).isNull();
        for (int i = 0; i <= SignalInbox.CAPACITY; i++) {
            inbox.post(TERM);
        }
        for (int i = 0; i < SignalInbox.CAPACITY; i++) {
            assertThat(inbox.next(Duration.ZERO)).isEqualTo(TERM);
        }
        assertThat(inbox.next(Duration.ZERO)).isNull();
    }
}
