package io.reactorraft.spring.boot.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.spring.LeadershipChanged;
import io.reactorraft.spring.LeadershipGranted;
import io.reactorraft.spring.LeadershipRevoked;
import io.reactorraft.spring.boot.SettableLeadership;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeadershipEventsTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final SettableLeadership leadership = new SettableLeadership();
    private final BlockingQueue<Object> published = new LinkedBlockingQueue<>();
    private final LeadershipEvents events = new LeadershipEvents(leadership, new LeadershipStreams(), published::add);

    private Object next() throws InterruptedException {
        Object event = published.poll(SOON.toSeconds(), TimeUnit.SECONDS);
        assertThat(event).as("an event").isNotNull();
        return event;
    }

    @Test
    void grantedAndRevokedAlternateAndTheEndIsTold() throws InterruptedException {
        events.start();
        assertThat(next()).isInstanceOf(LeadershipChanged.class);

        leadership.lead(1);
        Leadership first = new Leadership("default", 1, Role.LEADER, "n1");
        assertThat(next()).isEqualTo(new LeadershipGranted(first));
        assertThat(next()).isEqualTo(new LeadershipChanged(first));

        leadership.lead(3); // the loss in between was too short to be seen
        Leadership second = new Leadership("default", 3, Role.LEADER, "n1");
        assertThat(next()).isEqualTo(new LeadershipRevoked(second));
        assertThat(next()).isEqualTo(new LeadershipGranted(second));
        assertThat(next()).isEqualTo(new LeadershipChanged(second));

        leadership.follow(4);
        leadership.end();
        events.told().block(SOON);
        assertThat(next()).isInstanceOf(LeadershipRevoked.class);
        assertThat(next()).isInstanceOf(LeadershipChanged.class);
        assertThat(published).isEmpty();
    }

    /** Else nobody would be told of the end of leadership. */
    @Test
    void aListenerThatFailsBadlyEndsNoEvents() throws InterruptedException {
        LeadershipEvents heard = new LeadershipEvents(leadership, new LeadershipStreams(), event -> {
            published.add(event);
            throw new NoClassDefFoundError("on purpose");
        });
        heard.start();
        assertThat(next()).isInstanceOf(LeadershipChanged.class);
        leadership.lead(1);
        assertThat(next()).isInstanceOf(LeadershipGranted.class);
        assertThat(next()).isInstanceOf(LeadershipChanged.class);
        leadership.follow(2);
        assertThat(next()).isInstanceOf(LeadershipRevoked.class);
        heard.destroy();
    }

    @Test
    void aLeadershipThatNeverCompletesIsLeftWithTheContext() throws InterruptedException {
        events.start();
        assertThat(next()).isInstanceOf(LeadershipChanged.class);
        events.destroy();
        assertThat(events.isRunning()).isFalse();
    }
}
