package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.GroupOrigin;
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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Connects one Raft member to the group's lease in the store. Winning an election is not enough to serve, because
 * another group may have replaced this group. So the runtime asks this class, as its {@link GroupLease}, whether the
 * leader may serve. {@code RecordSource} creates one object for each membership.
 *
 * <p>While the member leads, this class runs the {@link LeaseRenewals} of the term, and answers the followers' questions
 * about the lease. While the member follows, this class asks the leader instead of the store, so the load on the store
 * does not grow with the group. A leader that cannot renew hands over to a follower that reaches the store.
 *
 * <p><b>Threads.</b> Any thread may call the methods of {@link GroupLease} and {@link #awaitStored}. The other methods
 * run on the control queue.
 */
public final class MemberLease implements GroupLease {

    private static final Logger LOG = LoggerFactory.getLogger(MemberLease.class);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    /**
     * A leader hands over after this time without a renewal. The time is long enough for one call to hang until its
     * timeout, and to be retried.
     */
    private static final Duration HANDOVER_AFTER = Duration.ofMillis(4_500);

    /** A follower of two voters asks its leader out of turn if their last contact is older than this. */
    private static final Duration CONTACT_OVERDUE = Duration.ofMillis(1_500);

    private static final NoWrites NOT_YET = new NoWrites("the leader has just been elected", true);

    private final StoreAccess store;
    private final StoreContext context;
    private final String id;

    /** The latest read of each peer that waits for the lease. Only members are entered, which bounds the map. */
    private final Map<String, Runnable> waitingReads = new ConcurrentHashMap<>();

    /** When each member last reported that it reaches the store. Only members are entered here, too. */
    private final Map<String, Long> reachedStoreNanos = new ConcurrentHashMap<>();

    private volatile @Nullable LocalNode<?, ?> node;
    private volatile @Nullable LeaseRenewals renewals;

    /** The voters that renewals name as having every committed entry, or null to keep the record's names. */
    private volatile @Nullable WholeVoters vouched;

    private volatile long wonTerm;
    private volatile long electedTerm;

    /** The latest term in which this member could take writes, even if that term is over. */
    private volatile long lastElectedTerm;

    /** Whether the membership is over. An election that is reported later must not start renewals. */
    private boolean hasEnded;

    /** When this member last began a handover because it could not renew, or null if it never did. */
    private @Nullable Long handedOverNanos;

    /** What the latest regular question has told the leader. A question out of turn must not contradict it. */
    private boolean reachesStore;

    private boolean isAskingOutOfTurn;

    public MemberLease(StoreAccess store, String id) {
        this.store = store;
        this.context = store.context();
        this.id = id;
    }

    /** Attaches the member, just before the member starts. */
    public void begin(LocalNode<?, ?> member) {
        node = member;
        member.caughtUp().subscribe(nothing -> {}, endedBefore -> {}, store.health()::caughtUp);
    }

    private LocalNode<?, ?> member() {
        return Objects.requireNonNull(node);
    }

    @Override
    public boolean holds(long term) {
        LeaseRenewals own = renewals;
        return own != null && own.term() == term && own.holds();
    }

    @Override
    public boolean storesWrites() {
        return true;
    }

    @Override
    public @Nullable NoWrites whyNoWrites(long term) {
        LeaseRenewals own = renewals;
        return own == null || own.term() != term ? NOT_YET : own.log().whyNoWrites();
    }

    @Override
    public void leads(long term) {
        if (term != wonTerm) {
            wonTerm = term;
            context.control().post(() -> lead(term));
        }
    }

    @Override
    public void elected(long term) {
        if (term != electedTerm) {
            electedTerm = term;
            lastElectedTerm = Math.max(lastElectedTerm, term);
            context.control().post(() -> {
                LeaseRenewals own = renewals;
                if (own != null && own.term() == term) {
                    own.renew();
                }
            });
        }
    }

    /** Ends the renewals of the previous term, and prepares those of this term unless the term is 0. */
    private void lead(long term) {
        LeaseRenewals before = renewals;
        LeaseRenewals next =
                term == 0 || hasEnded ? null : new LeaseRenewals(store, member(), term, () -> vouched, this::renewed);
        renewals = next;
        if (before != null) {
            before.end();
            waitingReads.clear();
            reachedStoreNanos.clear();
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

    /** Returns the ids of all members while this member leads and holds the lease, and no id otherwise. */
    public Set<String> ledMembers() {
        return holds(electedTerm) ? member().applier().view().roster().members().keySet() : Set.of();
    }

    /** Returns whether this member has won an election, and gets on towards its first renewal. A halted member never gets there. */
    public boolean isBeginning() {
        LeaseRenewals own = renewals;
        return own != null && own.isBeginning() && member().applier().halt() == null;
    }

    /** Returns whether this member leads alone, and the latest known record names another leader. */
    public boolean isRefused() {
        return store.record().latest().namesWinnerOver(member().applier().view().roster(), electedTerm, hasWon(), id);
    }

    /** Returns whether this member commits without the other of two voters, or did when it stopped. */
    boolean hasWon() {
        WholeVoters whole = vouched;
        return whole != null && whole.getIdsList().equals(List.of(id));
    }

    /** Returns whether this member leads, and the store has entries of another history. */
    public boolean lacksStoredEntries() {
        LeaseRenewals own = renewals;
        return own != null && own.log().lacksStoredEntries();
    }

    /**
     * Notes in the record that this member has halted at an entry which it had appended itself. Nobody else can have acknowledged that
     * entry without a renewal, so a replay that fails there may discard it. Never fails.
     */
    public Mono<Void> noteHalt() {
        LocalNode<?, ?> member = node;
        ApplierHalt halt = member == null ? null : member.applier().halt();
        if (member == null || halt == null || !halt.isFreedBy(halt.index()) || member.haltedTerm() != lastElectedTerm) {
            return Mono.empty();
        }
        Predicate<RecordExpiry> lacksNote = seen -> seen.lacksHalt(group(), halt.index());
        Mono<RecordExpiry> noted = store.record().read().filter(lacksNote).flatMap(seen -> {
            GroupRecord.Builder record = seen.record().toBuilder();
            record.getLogBuilder().setHaltedIndex(halt.index());
            return store.record().replace(seen, record.build());
        });
        return lacksNote.test(store.record().latest())
                ? store.calls().inTurn(noted).onErrorComplete().then()
                : Mono.empty();
    }

    private GroupOrigin group() {
        return Origins.of(member().applier().view().roster());
    }

    /** Returns the term in which this member leads, or led when it stopped. Returns 0 otherwise. */
    long electedTerm() {
        return electedTerm;
    }

    /** Returns the renewals if this member leads, or led when it stopped. Returns null otherwise. */
    @Nullable
    LeaseRenewals renewals() {
        return renewals;
    }

    @Override
    public void whenHeld(String peerId, Runnable read) {
        if (holds(electedTerm)) {
            read.run();
        } else if (isMember(peerId)) {
            waitingReads.put(peerId, read);
            // A renewal may have succeeded on another thread since the check above.
            releaseReads();
        }
    }

    private void releaseReads() {
        for (String peerId : List.copyOf(waitingReads.keySet())) {
            Runnable read = holds(electedTerm) ? waitingReads.remove(peerId) : null;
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

    /**
     * Sets the voters that the next renewals name as whole. Until the record names the follower of two voters, a crash
     * of the leader ends the group. So the first renewal that names both voters is sent at once.
     */
    @Override
    public void vouch(@Nullable WholeVoters whole) {
        boolean isFirst = namesBoth(whole) && !namesBoth(vouched);
        vouched = whole;
        if (isFirst) {
            context.control().post(() -> Optional.ofNullable(renewals).ifPresent(LeaseRenewals::renewSoon));
        }
    }

    private static boolean namesBoth(@Nullable WholeVoters whole) {
        return whole != null && whole.getIdsCount() == 2;
    }

    @Override
    public Mono<Void> breakTie(Voter voter) {
        return Mono.defer(() -> hasEnded ? Mono.empty() : new TieBreakWrite(store, group(), id, voter).run())
                .subscribeOn(context.control());
    }

    @Override
    public Runnable beginContact() {
        FailoverWindow.Moment now = store.window().now();
        return () -> store.window().open(now);
    }

    @Override
    public void keepContact() {
        store.record().forgetOwnWrite();
        if (!store.window().isYoungerThan(CONTACT_OVERDUE)) {
            context.control().post(() -> {
                if (!isAskingOutOfTurn && !hasEnded) {
                    isAskingOutOfTurn = true;
                    refresh(reachesStore)
                            .doOnTerminate(() -> isAskingOutOfTurn = false)
                            .subscribe();
                }
            });
        }
    }

    @Override
    public ByteString proof() {
        return JoinSecrets.proof(id, store.record().latest().record().getSecret());
    }

    @Override
    public boolean admits(String newcomer, ByteString proof) {
        return store.secrets().admits(newcomer, proof);
    }

    /**
     * Reports the state of the lease to a member. If the question has an index, the leader first tries to store the
     * claims up to that index. A new leader refuses a plain question while its first renewal is under way, so the
     * follower keeps the previous report instead of concluding that the lease is lost.
     */
    @Override
    public Mono<LeaseReport> answer(String peerId, LeaseQuestion question) {
        return Mono.defer(() -> {
                    LeaseRenewals own = renewals;
                    // A leader that cannot store its first entries answers too, so that it can hand over.
                    boolean isHaltedEarly = !isElected() && member().applier().halt() != null;
                    if (own == null
                            || isHaltedEarly
                            || !isMember(peerId)
                            || (own.isNew() && question.getStoreIndex() == 0)) {
                        return Mono.error(
                                new RaftException.NotLeader(id + " has no lease to report to " + peerId, null));
                    }
                    if (question.getReachesStore()) {
                        handOverIfCutOff(own, peerId);
                    }
                    noteReach(peerId, question);
                    return own.tryToStore(question.getStoreIndex())
                            .then(Mono.fromSupplier(() -> reportTo(peerId, own)));
                })
                .subscribeOn(context.control());
    }

    private LeaseReport reportTo(String peerId, LeaseRenewals own) {
        WholeVoters whole = vouched;
        boolean vouches =
                whole != null && !peerId.equals(id) && whole.getIdsList().contains(peerId);
        return own.report().toBuilder().setWithholdsVouch(!vouches).build();
    }

    /**
     * Notes whether the peer reaches the store. A question from {@link #awaitStored} never carries that information, so
     * such a question leaves the note unchanged.
     */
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

    /**
     * Hands over to a member that reaches the store, if this leader has not renewed for too long. Otherwise one broken
     * connection would stop the locks and jobs of all instances.
     */
    private void handOverIfCutOff(LeaseRenewals own, String successor) {
        boolean isDue =
                handedOverNanos == null || context.since(handedOverNanos).compareTo(HANDOVER_AFTER) >= 0;
        if (isDue && own.unrenewedFor().compareTo(HANDOVER_AFTER) >= 0 && !isBeginning() && isFirstChoice(successor)) {
            handedOverNanos = context.nanoTime();
            LOG.warn(
                    "{}/{} hands leadership to {}, which reaches the store: {}",
                    context.groupId(),
                    id,
                    successor,
                    whyNotHeld());
            // A failure can be ignored: the successor keeps asking, which leads to another attempt.
            member().handOverUrgently(successor).onErrorComplete().subscribe();
        }
    }

    /** Voters come first. A learner needs a promotion, which cannot be committed behind a write that waits for the store. */
    private boolean isFirstChoice(String successor) {
        Set<String> voters = member().applier().view().roster().voters();
        return voters.contains(successor) || voters.stream().noneMatch(this::isStoreReachedBy);
    }

    private Mono<LeaseReport> askLeader(LeaseQuestion.Builder question) {
        return Mono.defer(() -> isElected() ? answer(id, question.build()) : member().askLeader(question.build()));
    }

    /**
     * Asks the leader for the state of the lease, and passes the report to {@link StoreHealth}. A leader that still vouches for
     * this member has not broken a tie, so its report also opens the {@link FailoverWindow}. Heartbeats could not do
     * that: they may have waited in a socket, and a leader that continues alone sends them too. The result never fails.
     *
     * @param reachesStore whether this member's own reads of the store succeed, so that it can offer to lead
     */
    public Mono<Void> refresh(boolean reachesStore) {
        this.reachesStore = reachesStore;
        Runnable confirmed = beginContact();
        return context.within(
                        LeaseTimes.RENEWAL,
                        askLeader(LeaseQuestion.newBuilder()
                                .setReachesStore(reachesStore
                                        && !isElected()
                                        && store.record().mayTakeWrites())))
                .filter(report -> !hasEnded)
                .doOnNext(store.health()::reported)
                .filter(report -> !report.getWithholdsVouch())
                .doOnNext(report -> confirmed.run())
                .onErrorComplete()
                .then();
    }

    /**
     * Completes once the store has the claims of all entries up to this index of the member's group. This implements
     * {@code SelfManagedGroup.awaitStored}. The leader is asked repeatedly until the request timeout, since a write may
     * fail or the leader may change. The result signals on the control queue.
     */
    public Mono<Void> awaitStored(long index) {
        Mono<LeaseReport> stored = context.within(
                        GroupStore.PATIENCE,
                        askLeader(LeaseQuestion.newBuilder().setStoreIndex(index)))
                .filter(report -> report.getStoredIndex() >= index)
                .onErrorComplete(error -> !hasEnded)
                .repeatWhenEmpty(tries -> tries.concatMap(each -> context.pause(RETRY_PAUSE)));
        return context.within(context.config().requestTimeout(), stored)
                .onErrorMap(error -> new RaftException.OutcomeUnknown(
                        "the group has applied the command, and the store has not confirmed it: "
                                + StoreContext.reason(error),
                        error))
                .then();
    }

    /** Stops renewing for good, because the membership is over. */
    public void end() {
        hasEnded = true;
        lead(0);
        store.health().reported(null);
    }
}
