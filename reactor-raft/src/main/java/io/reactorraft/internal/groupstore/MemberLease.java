package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.core.TieBreak;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.LeaseQuestion;
import io.reactorraft.proto.LeaseReport;
import io.reactorraft.proto.WholeVoters;
import io.reactorraft.spi.GroupStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * One member's part in the lease. While the member leads, it has {@link Renewals}. Otherwise it asks its leader, so the calls to the store
 * do not grow with the group.
 *
 * <p><b>Threads.</b> The methods of {@link GroupLease}, and {@link #awaitStored}, on any thread; the others on the control queue.
 */
public final class MemberLease implements GroupLease {

    private static final Logger LOG = LoggerFactory.getLogger(MemberLease.class);
    private static final Duration RETRY = Duration.ofMillis(50);

    /** A leader hands over after so long without a renewal, which leaves time for one call that hangs. */
    private static final Duration HANDOVER_AFTER = Duration.ofMillis(4_500);

    private final StoreAccess store;
    private final StoreContext context;
    private final String id;
    private final Map<String, Runnable> heldReads = new ConcurrentHashMap<>(); // of members, which bounds it
    private final Map<String, Long> reachedStoreNanos = new ConcurrentHashMap<>(); // of members, likewise
    private volatile @Nullable LocalNode<?, ?> node;
    private volatile @Nullable Renewals renewals;
    private volatile @Nullable WholeVoters vouched;
    private volatile long electedTerm;
    private boolean hasEnded;
    private @Nullable Long handedOverNanos;

    public MemberLease(StoreAccess store, String id) {
        this.store = store;
        this.context = store.context();
        this.id = id;
    }

    /** The member is about to start. */
    public void begin(LocalNode<?, ?> member) {
        node = member;
        member.ready().subscribe(nothing -> {}, endedBefore -> {}, store.health()::caughtUp);
    }

    private LocalNode<?, ?> member() {
        return Objects.requireNonNull(node);
    }

    @Override
    public boolean holds(long term) {
        Renewals own = renewals;
        return own != null && own.term() == term && own.holds();
    }

    @Override
    public void elected(long term) {
        if (term != electedTerm) {
            electedTerm = term;
            context.control().post(() -> lead(term));
        }
    }

    private void lead(long term) {
        Renewals before = renewals;
        Renewals next =
                term == 0 || hasEnded ? null : new Renewals(store, member(), term, () -> vouched, this::renewed);
        renewals = next;
        if (before != null) {
            before.end();
            heldReads.clear();
            reachedStoreNanos.clear();
        }
        if (next != null) {
            next.renew();
        }
    }

    private void renewed() {
        member().wake();
        releaseReads();
    }

    @Override
    public boolean isElected() {
        return electedTerm != 0;
    }

    /** The term in which this member leads, or led when it stopped; 0: none. */
    long electedTerm() {
        return electedTerm;
    }

    /** Null unless this member leads, or led when it stopped. */
    @Nullable
    Renewals renewals() {
        return renewals;
    }

    @Override
    public void whenHeld(String peerId, Runnable read) {
        if (holds(electedTerm)) {
            read.run();
        } else if (isMember(peerId)) {
            heldReads.put(peerId, read);
            releaseReads();
        }
    }

    private void releaseReads() {
        for (String peerId : List.copyOf(heldReads.keySet())) {
            Runnable read = holds(electedTerm) ? heldReads.remove(peerId) : null;
            if (read != null) {
                read.run();
            }
        }
    }

    private boolean isMember(String peerId) {
        return member().applier().view().roster().members().containsKey(peerId);
    }

    @Override
    public String whyNotHeld() {
        if (!isElected()
                ? store.health().status().hasLease()
                : holds(electedTerm) && store.health().isRenewed()) {
            return "";
        }
        String failure = store.health().failure();
        return "the leader has not renewed the group's lease in the store" + (failure.isEmpty() ? "" : ": " + failure);
    }

    @Override
    public boolean breaksTies() {
        return true;
    }

    /** Until the record names the follower, a crash of the leader ends the group. So the first renewal that vouches is sent at once. */
    @Override
    public void vouch(@Nullable WholeVoters whole) {
        boolean isFirst = namesBoth(whole) && !namesBoth(vouched);
        vouched = whole;
        if (isFirst) {
            context.control().post(() -> Optional.ofNullable(renewals).ifPresent(Renewals::renewSoon));
        }
    }

    private static boolean namesBoth(@Nullable WholeVoters whole) {
        return whole != null && whole.getIdsCount() == 2;
    }

    @Override
    public Mono<TieBreak.Request> breakTie(Function<GroupRecord, Mono<TieBreak.Request>> decide) {
        return Mono.defer(() -> hasEnded
                        ? Mono.empty()
                        : new TieWrite(
                                        store,
                                        Origins.of(member().applier().view().roster()),
                                        id)
                                .run(decide))
                .subscribeOn(context.control());
    }

    @Override
    public ByteString proof() {
        return Secrets.proof(id, store.record().latest().record().getSecret());
    }

    @Override
    public boolean admits(String newcomer, ByteString proof) {
        return store.secrets().admits(newcomer, proof);
    }

    @Override
    public Mono<LeaseReport> answer(String peerId, LeaseQuestion question) {
        return Mono.defer(() -> {
                    Renewals own = renewals;
                    if (own == null || !isMember(peerId) || (own.isNew() && question.getStoreIndex() == 0)) {
                        return Mono.error(
                                new RaftException.NotLeader(id + " has no lease to report to " + peerId, null));
                    }
                    if (question.getReachesStore()) {
                        handOverIfCutOff(own, peerId);
                    }
                    noteReach(peerId, question);
                    return own.tryToStore(question.getStoreIndex()).then(Mono.fromSupplier(own::report));
                })
                .subscribeOn(context.control());
    }

    /** A question that waits for a write says nothing of the store. */
    private void noteReach(String peerId, LeaseQuestion question) {
        if (question.getReachesStore()) {
            reachedStoreNanos.keySet().removeIf(known -> !isMember(known));
            reachedStoreNanos.put(peerId, context.nanoTime());
        } else if (question.getStoreIndex() == 0) {
            reachedStoreNanos.remove(peerId);
        }
    }

    @Override
    public boolean isStoreReachedBy(String peerId) {
        Long reached = reachedStoreNanos.get(peerId);
        return reached != null && context.since(reached).compareTo(LeaseTimes.RENEWAL.multipliedBy(2)) < 0;
    }

    private void handOverIfCutOff(Renewals own, String heir) {
        boolean isDue =
                handedOverNanos == null || context.since(handedOverNanos).compareTo(HANDOVER_AFTER) >= 0;
        if (isDue && own.unrenewedFor().compareTo(HANDOVER_AFTER) >= 0) {
            handedOverNanos = context.nanoTime();
            LOG.warn(
                    "{}/{} hands leadership to {}, which reaches the store: {}",
                    context.groupId(),
                    id,
                    heir,
                    whyNotHeld());
            member().handOverUrgently(heir).onErrorComplete().subscribe(); // the heir asks again
        }
    }

    private Mono<LeaseReport> askLeader(LeaseQuestion.Builder question) {
        return Mono.defer(() -> isElected() ? answer(id, question.build()) : member().askLeader(question.build()));
    }

    /** Asks the leader how the lease stands. Never fails. */
    public Mono<Void> refresh(boolean reachesStore) {
        return context.within(
                        LeaseTimes.RENEWAL,
                        askLeader(LeaseQuestion.newBuilder()
                                .setReachesStore(reachesStore
                                        && !isElected()
                                        && store.record().mayTakeWrites())))
                .doOnNext(store.health()::reported)
                .onErrorComplete()
                .then();
    }

    /** As {@code SelfManagedGroup.awaitStored}, for a command of this member's group. Signals on the control queue. */
    public Mono<Void> awaitStored(long index) {
        Mono<LeaseReport> stored = context.within(
                        GroupStore.PATIENCE,
                        askLeader(LeaseQuestion.newBuilder().setStoreIndex(index)))
                .filter(report -> report.getStoredIndex() >= index)
                .onErrorComplete(error -> !hasEnded)
                .repeatWhenEmpty(tries -> tries.concatMap(each -> context.pause(RETRY)));
        return context.within(context.config().requestTimeout(), stored)
                .onErrorMap(error -> new RaftException.OutcomeUnknown(
                        "the group has applied the command, and the store has not confirmed it: "
                                + StoreContext.reason(error),
                        error))
                .then();
    }

    /** The membership is over. */
    public void end() {
        hasEnded = true;
        lead(0);
        store.health().reported(null);
    }
}
