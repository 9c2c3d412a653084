package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.proto.SearchNote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** For how long an instance knows that no other group has run. */
class OnlyGroupTimerTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Answer SEARCHES = answer(SearchNote.Phase.SEARCHES);

    private final Deployment deployment = new Deployment();
    private final OnlyGroupTimer gap = new OnlyGroupTimer();

    @Test
    void instancesThatWaitedTogetherCountTheirWaitAndALaterInstanceKnowsNothing() {
        Instant began = now();
        List<Pod> first = List.of(deployment.start(), deployment.start());
        deployment.pass(Deployment.SETTLE.dividedBy(2));
        assertThat(first.get(0).group().onlyGroupFor()).isEmpty();
        deployment.awaitGroup(first);
        Pod later = deployment.start();
        deployment.awaitGroup(deployment.pods);

        first.forEach(pod -> assertThat(gapOf(pod)).isBetween(began, began.plusSeconds(3)));
        assertThat(later.group().onlyGroupFor()).isEmpty();
    }

    @Test
    void theTimeInWhichAListedAddressWasSilentDoesNotCount() {
        Pod silent = deployment.add(1);
        Pod pod = deployment.start();
        deployment.pass(MINUTE);
        silent.delete();
        Instant deleted = now();
        deployment.awaitGroup(List.of(pod));

        assertThat(gapOf(pod)).isAfterOrEqualTo(deleted);
    }

    @Test
    void aSurvivorDoesNotCountTheTimeOfItsLastGroup() {
        List<Pod> all = deployment.bootstrap(2);
        Pod survivor = all.stream().filter(pod -> !pod.leads()).findAny().orElseThrow();
        deployment.leader().delete();
        Instant lost = now();
        deployment.awaitGroup(List.of(survivor));

        assertThat(gapOf(survivor)).isBetween(lost, now().minusSeconds(1));
    }

    @Test
    void aMemberOrAMissingListBeginsTheCountAnew() {
        gap.round(true, List.of(SEARCHES), second(1));
        gap.round(true, List.of(SEARCHES, answer(SearchNote.Phase.MEMBER)), second(2));
        assertThat(endAfterARoundAt(3)).hasValue(Duration.ZERO);

        gap.round(true, List.of(SEARCHES), second(4));
        gap.round(false, List.of(), second(5));
        assertThat(endAfterARoundAt(6)).hasValue(Duration.ZERO);
    }

    @Test
    void aProcessThatStoodStillMayHaveMissedAGroup() {
        long longest = OnlyGroupTimer.MAX_BREAK.toSeconds();
        gap.round(true, List.of(SEARCHES), 0);
        assertThat(endAfterARoundAt(longest)).hasValue(OnlyGroupTimer.MAX_BREAK);

        gap.round(true, List.of(SEARCHES), second(100));
        assertThat(endAfterARoundAt(101 + longest)).hasValue(Duration.ZERO);

        gap.round(true, List.of(SEARCHES), second(200));
        gap.end(second(201 + longest));
        assertThat(gap.sinceItBegan(second(300))).isEmpty();
    }

    private Optional<Duration> endAfterARoundAt(long second) {
        gap.round(true, List.of(SEARCHES), second(second));
        gap.end(second(second));
        return gap.sinceItBegan(second(second));
    }

    private Instant gapOf(Pod pod) {
        return now().minus(pod.group().onlyGroupFor().orElseThrow());
    }

    private Instant now() {
        return Instant.EPOCH.plusNanos(deployment.time.now(TimeUnit.NANOSECONDS));
    }

    private static long second(long count) {
        return TimeUnit.SECONDS.toNanos(count);
    }

    private static Answer answer(SearchNote.Phase phase) {
        return new Answer(
                "10.0.0.2:7001", SearchNote.newBuilder().setPhase(phase).build(), "");
    }
}
