package io.reactorraft.spring.boot.internal.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.internal.shedlock.FaultyMap.Fault;
import io.reactorraft.spring.boot.internal.shedlock.ShedLockHolds.Hold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.ClockProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** ShedLock's locks through the faults of a group, in virtual time. */
class ShedLocksTest {
    private static final Duration MOMENT = Duration.ofMillis(500);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration PHASE = Duration.ofSeconds(30);
    private static final Instant AT_ONCE = Instant.EPOCH;

    @TempDir
    Path dataDir;

    private final VirtualTimeScheduler time = VirtualTimeScheduler.getOrSet();
    private final FaultyMap<ShedLockEntry> map = new FaultyMap<>();
    private boolean closing;
    private ShedLocks locks;

    private final class VirtualClock extends Clock {
        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS));
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }

    @BeforeEach
    void start() {
        time.advanceTimeBy(HOUR);
        ClockProvider.setClock(new VirtualClock());
        locks = instance();
    }

    @AfterEach
    void reset() {
        ClockProvider.setClock(Clock.systemUTC());
        VirtualTimeScheduler.reset();
    }

    private ShedLocks instance() {
        ShedLocks made = new ShedLocks(map, new SavedUnlocks(dataDir), Schedulers.immediate(), () -> closing);
        made.start();
        return made;
    }

    private static Instant in(Duration time) {
        return ClockProvider.now().plus(time);
    }

    private <T> CompletableFuture<T> after(Duration wait, Mono<T> request) {
        CompletableFuture<T> answer = request.toFuture();
        time.advanceTimeBy(wait);
        return answer;
    }

    private Hold take(String name) {
        return Objects.requireNonNull(locks.take(name, in(HOUR)).toFuture().getNow(null), "not taken");
    }

    private static void assertLate(CompletableFuture<?> answer, String words) {
        assertThat(answer).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining(words);
    }

    @ParameterizedTest
    @EnumSource(names = {"REFUSED", "ANSWER_LOST", "STUCK_IN_NETWORK"})
    void aHandoverFailsNeitherTakeNorExtensionNorUnlock(Fault fault) {
        map.failNextWrite(fault);
        Hold hold = Objects.requireNonNull(
                after(MOMENT, locks.take("job", in(HOUR))).getNow(null));
        map.failNextWrite(fault);
        assertThat(after(MOMENT, locks.extend(hold, in(HOUR)))).isCompletedWithValue(true);
        map.deliver();
        map.failNextWrite(fault);
        assertThat(after(MOMENT, locks.unlock(hold, AT_ONCE))).isCompletedWithValue(true);
        assertThat(map.entries()).isEmpty();
    }

    @Test
    void anUnlockOutlastsAnOutageAndItsCaller() {
        Hold hold = take("job");
        map.setLeaderless(true);
        assertThat(after(ShedLocks.TIMEOUT, locks.unlock(hold, AT_ONCE))).isCompletedWithValue(false);
        time.advanceTimeBy(Duration.ofMinutes(5));
        map.setLeaderless(false);
        assertThat(after(MOMENT, locks.take("job", in(HOUR))))
                .as("the next run, which comes before the unlock is repeated")
                .isCompletedWithValueMatching(Objects::nonNull);
        assertThat(new SavedUnlocks(dataDir).all()).isEmpty();
    }

    @Test
    void aTakeWithoutALeaderFailsInTimeWithTheReason() {
        map.setLeaderless(true);
        assertLate(after(ShedLocks.TIMEOUT, locks.take("job", in(HOUR))), "within 10 s: no leader is known");
        assertThat(after(Duration.ZERO, locks.drain(PHASE)))
                .as("nothing is owed")
                .isCompleted();
    }

    @Test
    void theWaitForTheGroupDoesNotShortenTheLock() {
        map.setLeaderless(true);
        CompletableFuture<Hold> taken = after(Duration.ofSeconds(5), locks.take("job", in(Duration.ofSeconds(2))));
        map.setLeaderless(false);
        time.advanceTimeBy(MOMENT);
        assertThat(taken).isCompletedWithValueMatching(Objects::nonNull);
        assertThat(instance().take("job", in(HOUR)).toFuture()).isCompletedWithValue(null);
    }

    @ParameterizedTest
    @EnumSource(names = {"ANSWER_LOST", "STUCK_IN_LOG"})
    void aTakeThatFailsLeavesNoLock(Fault fault) {
        map.failNextWrite(fault);
        CompletableFuture<Hold> taken = locks.take("job", in(HOUR)).toFuture();
        map.setLeaderless(true);
        time.advanceTimeBy(ShedLocks.TIMEOUT);
        assertLate(taken, "within 10 s");
        map.setLeaderless(false);
        time.advanceTimeBy(MOMENT);
        map.deliver();
        assertThat(map.entries()).isEmpty();
    }

    @Test
    void aTakeThatArrivesAfterTheUnlockIsSwept() {
        map.failNextWrite(Fault.STUCK_IN_NETWORK);
        Hold hold = Objects.requireNonNull(
                after(MOMENT, locks.take("job", in(HOUR))).getNow(null));
        assertThat(locks.unlock(hold, AT_ONCE).toFuture()).isCompletedWithValue(true);
        map.deliver();
        assertThat(map.entries()).containsOnlyKeys("job");
        time.advanceTimeBy(ShedLocks.SWEEP_INTERVAL);
        assertThat(map.entries()).isEmpty();
    }

    @Test
    void anExtensionWhoseOutcomeIsUnknownCanBeUnlocked() {
        Hold hold = take("job");
        map.failNextWrite(Fault.ANSWER_LOST);
        CompletableFuture<Boolean> extended =
                locks.extend(hold, in(HOUR.plus(HOUR))).toFuture();
        map.setLeaderless(true);
        time.advanceTimeBy(ShedLocks.TIMEOUT);
        assertLate(extended, "no leader");
        map.setLeaderless(false);
        assertThat(locks.unlock(hold, AT_ONCE).toFuture()).isCompletedWithValue(true);
        assertThat(map.entries()).isEmpty();
    }

    @Test
    void aLateUnlockLeavesTheNextHolderAlone() {
        Hold former = take("job");
        time.advanceTimeBy(HOUR);
        Hold next = take("job");
        assertThat(locks.extend(former, in(HOUR)).toFuture()).isCompletedWithValue(false);
        assertThat(after(ShedLocks.SWEEP_INTERVAL, locks.unlock(former, AT_ONCE)))
                .isCompletedWithValue(true);
        assertThat(map.entries().values()).map(entry -> entry.value().id()).containsExactly(next.id());
    }

    @Test
    void anEntryLastsForLockAtLeastForAndNoLonger() {
        Duration atLeast = Duration.ofSeconds(5);
        map.failNextWrite(Fault.ANSWER_LOST);
        Hold hold = Objects.requireNonNull(
                after(MOMENT, locks.take("job", in(HOUR))).getNow(null));
        map.failNextWrite(Fault.ANSWER_LOST);
        assertThat(after(atLeast.minusMillis(1), locks.unlock(hold, in(atLeast))))
                .isCompletedWithValue(true);
        assertThat(after(MOMENT, locks.take("job", in(HOUR)))).isCompletedWithValue(null);
        assertThat(map.entries()).isEmpty();
    }

    @Test
    void entriesOfOthersAreSweptOnceTheyHaveExpired() {
        map.put("dead", ShedLockEntry.withoutHolder(in(MOMENT))).subscribe();
        map.put("alive", ShedLockEntry.withoutHolder(in(HOUR))).subscribe();
        take("own");
        time.advanceTimeBy(ShedLocks.SWEEP_INTERVAL);
        assertThat(map.entries()).containsOnlyKeys("alive", "own");
    }

    @Test
    void aFullMapRefusesATakeOnlyIfNothingHasExpiredAndNeverAnUnlock() {
        map.setCapacity(1);
        map.put("old", ShedLockEntry.withoutHolder(Instant.EPOCH)).subscribe();
        Hold hold = take("job");
        StepVerifier.create(locks.take("other", in(HOUR)))
                .expectError(RaftException.Rejected.class)
                .verify(Soon.LIMIT);
        assertThat(locks.unlock(hold, in(MOMENT)).toFuture()).isCompletedWithValue(true);
    }

    @Test
    @Tag("slow")
    void tooManyUnlocksUnderWayRefuseTheTake() {
        List<Hold> holds = IntStream.range(0, ShedLocks.MAX_UNLOCKS)
                .mapToObj(i -> take("job" + i))
                .toList();
        map.setLeaderless(true);
        holds.forEach(hold -> locks.unlock(hold, AT_ONCE).subscribe());
        StepVerifier.create(locks.take("more", in(HOUR)))
                .expectError(RaftException.Overloaded.class)
                .verify(Soon.LIMIT);
        map.setLeaderless(false);
        time.advanceTimeBy(MOMENT);
        assertThat(map.entries()).isEmpty();
    }

    @Test
    void aShutdownEndsATakeThatIsRepeatedAndWaitsForItsUnlock() {
        map.failNextWrite(Fault.ANSWER_LOST);
        CompletableFuture<Hold> taken = locks.take("job", in(HOUR)).toFuture();
        closing = true;
        assertThat(after(MOMENT, locks.drain(PHASE))).isCompleted();
        assertThat(taken).isCompletedWithValue(null);
        assertThat(map.entries()).isEmpty();
    }

    @Test
    void aShutdownWaitsForJobsAndLeavesTheLockOfAJobThatGoesOn() {
        Hold ending = take("ending");
        take("endless");
        closing = true;
        CompletableFuture<Void> drained = after(PHASE.minus(MOMENT), locks.drain(PHASE));
        map.setLeaderless(true);
        assertThat(after(Duration.ofSeconds(2), locks.unlock(ending, AT_ONCE))).isNotDone();
        assertThat(drained).isNotDone();
        map.setLeaderless(false);
        time.advanceTimeBy(MOMENT);
        assertThat(drained).isCompleted();
        assertThat(map.entries()).containsOnlyKeys("endless");
    }

    @Test
    void theNextStartResumesTheUnlocksOfAShutdownWithoutAMajority() throws IOException {
        Hold before = take("ends before the node\n");
        Hold later = take("../ends after the node");
        closing = true;
        map.setLeaderless(true);
        locks.unlock(before, AT_ONCE).subscribe();
        assertThat(after(PHASE.plus(ShedLocks.TIMEOUT), locks.drain(PHASE))).isCompleted();
        assertThat(after(Duration.ZERO, locks.unlock(later, in(Duration.ofMinutes(5)))))
                .isCompletedWithValue(false);
        Path torn = Files.createFile(dataDir.resolve(SavedUnlocks.FOLDER).resolve("torn"));

        map.setLeaderless(false);
        time.advanceTimeBy(MOMENT);
        assertThat(map.entries()).as("after the end of the node").hasSize(2);
        closing = false;
        instance();
        assertThat(map.entries()).containsOnlyKeys(later.name());
        time.advanceTimeBy(Duration.ofMinutes(6));
        assertThat(map.entries()).isEmpty();
        assertThat(dataDir.resolve(SavedUnlocks.FOLDER).toFile().listFiles()).containsExactly(torn.toFile());
    }
}
