package io.reactorraft.spring.boot.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.DiscoveryStatus;
import io.reactorraft.GroupBegan;
import io.reactorraft.Leadership;
import io.reactorraft.Role;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import reactor.core.publisher.Sinks;

class GroupOutlookTest {
    private static final Duration SETTLE = Duration.ofSeconds(40);

    private final AtomicLong nanos = new AtomicLong();
    private final GroupOutlook outlook = new GroupOutlook(SETTLE, nanos::get);
    private @Nullable GroupBegan group;
    private boolean isReady = true;

    private boolean isComingAfter(Duration time, String... listed) {
        nanos.addAndGet(time.toNanos());
        return outlook.isGroupComing(new DiscoveryStatus(
                DiscoveryStatus.Phase.SEARCHING, "id", "own", isReady, List.of(listed), List.of(), group, List.of()));
    }

    @Test
    void anInstanceThatIsNotReadyDoesNotPassForHealthy() {
        isReady = false;
        assertThat(isComingAfter(Duration.ZERO, "own", "old")).isFalse();
    }

    @Test
    void theTimeBeginsAnewWithAListThatComesLate() {
        assertThat(isComingAfter(Duration.ofHours(1))).isFalse();
        assertThat(isComingAfter(SETTLE, "own")).isTrue();
    }

    @Test
    void anInstanceThatIsNotListedHasItsSettleTime() {
        assertThat(isComingAfter(SETTLE.minusSeconds(1), "other")).isTrue();
        assertThat(isComingAfter(Duration.ofSeconds(1), "other")).isFalse();
    }

    @Test
    void aFirstRolloutHasTimeWhileItsOldInstancesGo() {
        assertThat(isComingAfter(GroupOutlook.ROLLOUT_STEP, "own", "old1", "old2"))
                .isTrue();
        assertThat(isComingAfter(GroupOutlook.ROLLOUT_STEP, "own", "old2", "new1"))
                .isTrue();
        assertThat(isComingAfter(GroupOutlook.ROLLOUT_STEP, "own", "old2", "new2"))
                .isTrue();
        assertThat(isComingAfter(SETTLE, "own", "old2"))
                .as("other instances come and go in vain")
                .isFalse();
    }

    @Test
    void aRecoveryHasItsTimeFromTheLossOfTheLeader() {
        Sinks.Many<Leadership> changes = Sinks.many().replay().latest();
        outlook.follow(changes.asFlux());
        group = Mockito.mock(GroupBegan.class);
        changes.tryEmitNext(new Leadership("default", 1, Role.FOLLOWER, "other"));
        nanos.addAndGet(Duration.ofDays(1).toNanos());
        changes.tryEmitNext(new Leadership("default", 1, Role.FOLLOWER, null));
        assertThat(isComingAfter(SETTLE.multipliedBy(3), "own", "other")).isTrue();
        changes.tryEmitNext(new Leadership("default", 2, Role.CANDIDATE, null));
        assertThat(isComingAfter(GroupOutlook.RECOVERY, "own", "other")).isFalse();
    }
}
