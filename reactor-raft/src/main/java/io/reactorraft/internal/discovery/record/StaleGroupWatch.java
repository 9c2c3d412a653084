package io.reactorraft.internal.discovery.record;

import io.reactorraft.Peer;
import io.reactorraft.RaftStatus;
import io.reactorraft.internal.discovery.EndOfMembership;
import io.reactorraft.internal.discovery.GroupSource;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.groupstore.LeaseTimes;
import io.reactorraft.internal.groupstore.MemberLease;
import io.reactorraft.internal.groupstore.RecordExpiry;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.GroupOrigin;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Checks periodically whether a running member must give its group up and search again. That is the case if the record
 * names another group, if the group has ended, or if the member has no leader and cannot expect one. Without this
 * check, the survivor of a lost majority would wait for ever. {@link RecordSource} starts one watch for each member.
 *
 * <p>Each round asks the leader about the lease. A follower reads the record itself only if it has a reason, so the
 * load on the store does not grow with the group. On the leader, the watch also marks silent members for removal.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
public final class StaleGroupWatch {

    /**
     * The leader treats a member as gone after this much silence, since there is no list of instances that could tell.
     * By then, the session that holds the silent process's locks and named leaderships has run out, if that session has
     * the default time of 15 s.
     */
    public static final Duration GONE_AFTER = Duration.ofSeconds(30);

    /**
     * How many election timeouts a member must be without a leader before it gives up, so that an ordinary election is
     * not mistaken for the end of the group.
     */
    private static final int LEADERLESS_TIMEOUTS = 3;

    /**
     * How many reads in a row must succeed before a follower offers to lead. If the store has just come back from an
     * outage, the leader has reached it too by then, and no handover is needed.
     */
    private static final int READS_BEFORE_OFFER = 3;

    /** So many reads take longer than the lease. A leader that reaches the store has renewed by then. */
    private static final int READS_BEFORE_LEAVING = 20;

    private final Instance instance;
    private final InstanceState instanceState;
    private final StoreAccess store;
    private final LocalNode<?, ?> member;
    private final MemberLease lease;
    private final GroupOrigin group;

    /** When each member was last heard, by its address. Only the leader lets these times grow old. */
    private final Map<String, Long> heardNanos = new HashMap<>();

    /** When this member last knew a leader, or when the watch began. */
    private long leaderSeenNanos;

    /** Counts the consecutive rounds with a successful read. A round without a read resets the count too. */
    private int readsInARow;

    StaleGroupWatch(
            Instance instance,
            InstanceState instanceState,
            StoreAccess store,
            LocalNode<?, ?> member,
            MemberLease lease,
            GroupOrigin group) {
        this.instance = instance;
        this.instanceState = instanceState;
        this.store = store;
        this.member = member;
        this.lease = lease;
        this.group = group;
        this.leaderSeenNanos = instance.nanoTime();
    }

    /** Runs rounds, and emits the reason as soon as the member must give its group up. */
    Mono<EndOfMembership> run() {
        return Mono.defer(() -> instance.pause(isHealthy() ? LeaseTimes.RENEWAL : JoinOrTakeover.PAUSE))
                .then(Mono.defer(lease::noteHalt))
                .then(Mono.defer(() -> lease.refresh(readsInARow >= READS_BEFORE_OFFER)))
                .then(Mono.defer(this::readIfInDoubt))
                .then(Mono.fromSupplier(this::check)
                        .map(reason -> new EndOfMembership(reason, null))
                        .switchIfEmpty(Mono.fromSupplier(this::checkHistory)))
                .repeatWhenEmpty(Function.identity());
    }

    /** An only voter that the record refuses does not count as a leader, although nothing would ever depose it. */
    private boolean hasLeader() {
        return lease.isElected()
                ? !lease.isRefused()
                : lease.isBeginning() || member.status().leadership().leaderId() != null;
    }

    /** Returns whether this member follows a leader that renews on time, or leads and sees the record by renewing. */
    private boolean isHealthy() {
        return hasLeader() && (lease.isElected() || store.health().isRenewed());
    }

    private Mono<RecordExpiry> readIfInDoubt() {
        int before = readsInARow;
        readsInARow = 0;
        return isHealthy() && !outranksLeader()
                ? Mono.empty()
                : store.record()
                        .readWithAge()
                        .doOnNext(seen -> readsInARow = before + 1)
                        .onErrorComplete();
    }

    /**
     * Returns whether this member has a higher priority than its leader. Such a member keeps reading the record,
     * because a leader hands over for a priority only to a member that has shown that it reaches the store.
     */
    private boolean outranksLeader() {
        RaftStatus status = member.status();
        return status.peers().stream()
                .filter(peer -> peer.member().id().equals(status.leadership().leaderId()))
                .map(Peer::succession)
                .anyMatch(leader -> leader != null
                        && leader.priority() < instance.settings().leaderPriority());
    }

    /** Ends a round. Returns the reason to give the group up, or null if the member stays. */
    private @Nullable String check() {
        RecordExpiry seen = store.record().latest();
        store.health().publish(instance.logPrefix(member.id()));
        updateListedMembers();
        if (!seen.names(group)) {
            return "gives its group up, because the record in the store "
                    + (seen.record().getOrigin().equals(group)
                            ? "says that the group has ended"
                            : "no longer names the group");
        }
        if (hasLeader()) {
            leaderSeenNanos = instance.nanoTime();
            instanceState.reports().members(member.id(), member.membership().members());
            return isStranded(seen)
                    ? "gives its group up, because it reads the store, and the only voter has let the lease expire"
                    : null;
        }
        return reasonToGiveUp(seen);
    }

    /**
     * A leader cannot hand over to a learner while a write waits for the store, since the promotion would have to follow that write.
     * If several voters fail to renew, the fault is likely the store's own, and the group is worth keeping.
     */
    private boolean isStranded(RecordExpiry seen) {
        Set<String> voters = member.applier().view().roster().voters();
        return readsInARow >= READS_BEFORE_LEAVING
                && seen.hasExpired()
                && store.record().mayTakeWrites()
                && voters.size() == 1
                && !voters.contains(member.id());
    }

    /**
     * Ends the membership if another leader renews the lease, and this member can never follow that leader, or if the
     * store has entries that this leader lacks. Both voters have then continued alone, because the store has lost the write that broke their tie.
     */
    private @Nullable EndOfMembership checkHistory() {
        boolean isRenewed = store.record().latest().unrenewedFor().compareTo(LeaseTimes.OVERDUE) < 0;
        boolean hasLost = isLeaderlessForLong() && isRenewed && (lease.isRefused() || member.isQuarantined());
        if (!hasLost && !lease.lacksStoredEntries()) {
            return null;
        }
        return new EndOfMembership(
                "gives its group up, because another leader continues the group with another history", null, true);
    }

    private Duration leaderless() {
        return Duration.ofNanos(instance.nanoTime() - leaderSeenNanos);
    }

    /** Without a successful read in this round, the known record may be out of date, so no conclusion is drawn. */
    private boolean isLeaderlessForLong() {
        Duration election = instance.settings().config().electionTimeout();
        return readsInARow > 0 && leaderless().compareTo(election.multipliedBy(LEADERLESS_TIMEOUTS)) >= 0;
    }

    /** Returns why a member without a leader must give its group up, or null if it should keep waiting. */
    private @Nullable String reasonToGiveUp(RecordExpiry seen) {
        boolean isLong = leaderless().compareTo(GroupSource.JOIN_TIMEOUT) >= 0;
        // A member that is still joining has none of the group's state, so it loses nothing by searching again.
        if (member.applier().view().index() == 0) {
            return isLong
                    ? "has heard from no leader for " + GroupSource.JOIN_TIMEOUT.toSeconds() + " s while it joined"
                    : null;
        }
        if (!isLeaderlessForLong()) {
            return null;
        }
        if (seen.hasExpired()) {
            return "gives its group up, because no leader has renewed the lease for "
                    + seen.lasts().toSeconds() + " s";
        }
        // A leader that renews without listing this member has removed the member, and will not contact it again.
        boolean isLeftOut = seen.mayServe()
                && !instanceState.listing().namesThisInstance(seen.record().getAddressesList());
        return isLong && isLeftOut ? "gives its group up, because the group goes on without it" : null;
    }

    /**
     * Gives the member the addresses that count as listed, which discovery by a list would take from DNS. The leader
     * omits members that have been silent for {@link #GONE_AFTER}, which leads to their removal.
     */
    private void updateListedMembers() {
        long now = instance.nanoTime();
        List<Peer> peers = member.status().peers();
        List<String> addresses =
                peers.stream().map(peer -> peer.member().address()).toList();
        instanceState.listing().recorded(addresses);
        heardNanos.keySet().retainAll(addresses);
        for (Peer peer : peers) {
            heardNanos.merge(
                    peer.member().address(),
                    now,
                    (before, same) -> peer.active() || !lease.isElected() ? same : before);
        }
        member.groupMembers()
                .listed(heardNanos.entrySet().stream()
                        .filter(each -> now - each.getValue() < GONE_AFTER.toNanos())
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet()));
    }
}
