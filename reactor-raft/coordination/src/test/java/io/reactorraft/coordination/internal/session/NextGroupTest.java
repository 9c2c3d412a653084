package io.reactorraft.coordination.internal.session;

import static io.reactorraft.coordination.internal.session.WaitsTest.failure;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.VirtualGroup;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.proto.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** A node with discovery gives its group up. Nothing that was held crosses to the next group, and all that waits goes on there. */
class NextGroupTest {
    private static final Duration MOMENT = Duration.ofMillis(100);
    private static final Duration WHILE = Duration.ofSeconds(3);

    private final VirtualGroup group = new VirtualGroup();

    @Test
    void theNodeSearchesOnlyOnceHeldWorkIsCancelled() {
        CompletableFuture<Object> held =
                group.runningProcess().lock("stock").hold(Mono.never()).toFuture();
        group.pass(MOMENT);
        group.slowCancels(true);

        CompletableFuture<Void> maySearch = group.endMembership().toFuture();
        group.pass(Duration.ofMinutes(1));
        assertThat(maySearch).isNotDone();
        group.slowCancels(false);
        group.pass(MOMENT);

        assertThat(maySearch).isCompleted();
        assertThat(failure(held))
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("no longer a member");
    }

    @Test
    void theNodeAlsoWaitsForWorkThatLostItsSessionBefore() {
        group.runningProcess()
                .lock("stock")
                .hold(Mono.never())
                .onErrorComplete()
                .subscribe();
        group.pass(MOMENT);
        group.slowCancels(true);
        group.loseMajority();
        group.pass(Limits.DEFAULT_SESSION_TIME);

        CompletableFuture<Void> maySearch = group.endMembership().toFuture();
        group.pass(MOMENT);
        assertThat(maySearch).isNotDone();
        group.slowCancels(false);
        group.pass(MOMENT);

        assertThat(maySearch).isCompleted();
    }

    @Test
    void aThreadThatHoldsALockGetsTheTimeOfASession() {
        LockOwner owner = new LockOwner(backend(), group.workers(), Limits.DEFAULT_SESSION_TIME, 1);
        owner.start();
        LockRequest claim =
                owner.submit(new LockRequest(Kind.LOCK, "stock", AcquireTimeout.UNLIMITED, new Thread(() -> {})));
        group.pass(MOMENT);
        assertThat(owner.holds(claim)).isTrue();

        CompletableFuture<Void> maySearch = owner.leaveMembership().toFuture();
        group.pass(Limits.DEFAULT_SESSION_TIME.minus(MOMENT));
        assertThat(owner.holds(claim)).isFalse();
        assertThat(maySearch).isNotDone();
        group.pass(MOMENT);

        assertThat(maySearch).isCompleted();
    }

    private ReplicaBackend backend() {
        return new ReplicaBackend(group, group.workers(), Limits.DEFAULT_SESSION_TIME);
    }

    @Test
    void aSessionThatTheFormerGroupWasOpeningGrantsNothing() {
        CompletableFuture<Grant> granted =
                group.process().lock("stock").hold(Mono::just).toFuture();
        group.becomeReady();
        group.pass(VirtualGroup.COMMIT.dividedBy(2));

        group.endMembership().subscribe();
        group.mend(); // as if answers of the former group were still on their way
        group.pass(VirtualGroup.COMMIT);
        long former = group.newest().sessions().keySet().iterator().next();
        group.pass(MOMENT);

        assertThat(granted).isCompleted();
        assertThat(group.newest().sessions()).hasSize(1).doesNotContainKey(former);
    }

    @Test
    void leadershipsWaitersAndWatchesGoOnInTheNextGroup() {
        Coordination raft = group.runningProcess();
        group.takeElsewhere("stock");
        List<Long> fences = new ArrayList<>();
        raft.leadership("feed").whileLeader(grant -> Mono.just(grant.fence())).subscribe(fences::add);
        CompletableFuture<String> waiter =
                raft.lock("stock").hold(Mono.just("sold")).toFuture();
        SharedMap<Long> limits = raft.map("limits", Codec.int64());
        CompletableFuture<?> watch =
                limits.watch().filter(map -> map.containsKey("orders")).next().toFuture();
        group.pass(MOMENT);

        group.endMembership().subscribe();
        group.pass(Duration.ofMinutes(1));
        assertThat(raft.leadership("feed").grant()).isEmpty();
        group.beginAnew();
        limits.put("orders", 1L).subscribe();
        group.pass(WHILE);

        assertThat(fences).hasSize(2).isSorted().doesNotHaveDuplicates();
        assertThat(waiter).isCompletedWithValue("sold");
        assertThat(watch).isCompleted();
    }

    @Test
    void aLeadershipThatComesAndGoesIsLoggedAndSoIsALostSession() {
        Logger logger = (Logger) LoggerFactory.getLogger(Coordination.class.getPackageName());
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        logger.setLevel(Level.INFO);
        try {
            Disposable leading = group.runningProcess()
                    .leadership("logged")
                    .whileLeader(grant -> Mono.never())
                    .subscribe();
            group.pass(MOMENT);
            group.endMembership().subscribe();
            group.pass(MOMENT);
            group.beginAnew();
            group.pass(WHILE);
            leading.dispose();
            group.pass(MOMENT);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(logged);
        }

        assertThat(logged.list)
                .filteredOn(line ->
                        line.getThreadName().equals(Thread.currentThread().getName()))
                .map(line -> line.getLevel() + " " + line.getFormattedMessage().replaceAll("[,:].*", ""))
                .containsExactly(
                        "INFO one has the leadership 'logged'",
                        "WARN one has lost its session",
                        "WARN one has lost the leadership 'logged'",
                        "INFO one has the leadership 'logged'",
                        "INFO one has given up the leadership 'logged'");
    }
}
