package io.reactorraft.internal.discovery.record;

import io.reactorraft.Peer;
import io.reactorraft.RaftStatus;
import io.reactorraft.internal.discovery.Departure;
import io.reactorraft.internal.discovery.GroupSource;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.groupstore.LeaseTimes;
import io.reactorraft.internal.groupstore.MemberLease;
import io.reactorraft.internal.groupstore.RecordVersion;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.GroupOrigin;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The rounds of a member whose group has a store. It asks its leader for the lease, reads the record if the leader cannot vouch for it, and
 * finds out when the group is to be given up.
 *
 * <p><b>Threads.</b> The control queue.
 */
public final class RecordWatch {

    /** No list says who is gone, so silence does. By then a default session has run out. */
    public static final Duration GONE_AFTER = Duration.ofSeconds(30);

    /** An election must not pass for the end of the group. */
    private static final int LEADERLESS_TIMEOUTS = 3;

    /** A store that has just come back answers the leader, too, by then. */
    private static final int READS_BEFORE_OFFER = 3;

    private final Instance instance;
    private final InstanceState instanceState;
    private final StoreAccess store;
    private final LocalNode<?, ?> member;
    private final MemberLease lease;
    private final GroupOrigin group;
    private final Map<String, Long> heardNanos = new HashMap<>(); // by the address of each member
    private long ledNanos;
    private int readsInARow;

    RecordWatch(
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
        this.ledNanos = instance.nanoTime();
    }

    /** Emits once the group is to be given up. */
    Mono<Departure> run() {
        return Mono.defer(() -> instance.pause(isInOrder() ? LeaseTimes.RENEWAL : RecordSearch.PAUSE))
                .then(Mono.defer(() -> lease.refresh(readsInARow >= READS_BEFORE_OFFER)))
                .then(Mono.defer(this::readIfInDoubt))
                .then(Mono.fromSupplier(this::check))
                .map(reason -> new Departure(reason, null))
                .repeatWhenEmpty(Function.identity());
    }

    private boolean hasLeader() {
        return lease.isElected() || member.status().leadership().leaderId() != null;
    }

    private boolean isInOrder() {
        return lease.isElected() || (hasLeader() && store.health().isRenewed());
    }

    private Mono<RecordVersion> readIfInDoubt() {
        int before = readsInARow;
        readsInARow = 0;
        return isInOrder() && !outranksLeader()
                ? Mono.empty()
                : store.record()
                        .readWithAge()
                        .doOnNext(seen -> readsInARow = before + 1)
                        .onErrorComplete();
    }

    /** A leader hands over for a priority only to a member that has shown that it reaches the store. */
    private boolean outranksLeader() {
        RaftStatus status = member.status();
        return status.peers().stream()
                .filter(peer -> peer.member().id().equals(status.leadership().leaderId()))
                .map(Peer::succession)
                .anyMatch(leader -> leader != null
                        && leader.priority() < instance.settings().leaderPriority());
    }

    private @Nullable String check() {
        RecordVersion seen = store.record().latest();
        store.health().publish(instance.logPrefix(member.id()));
        tellWhoIsGone();
        if (!seen.names(group)) {
            return "gives its group up, because the record in the store "
                    + (seen.record().getOrigin().equals(group)
                            ? "says that the group has ended"
                            : "no longer names the group");
        }
        if (hasLeader()) {
            ledNanos = instance.nanoTime();
            instanceState.reports().members(member.id(), member.membership().members());
            return null;
        }
        return whyLost(seen, Duration.ofNanos(instance.nanoTime() - ledNanos));
    }

    private @Nullable String whyLost(RecordVersion seen, Duration leaderless) {
        boolean isLong = leaderless.compareTo(GroupSource.JOIN_TIMEOUT) >= 0;
        if (member.applier().view().index() == 0) {
            return isLong
                    ? "has heard from no leader for " + GroupSource.JOIN_TIMEOUT.toSeconds() + " s while it joined"
                    : null;
        }
        if (readsInARow == 0
                || leaderless.compareTo(
                                instance.settings().config().electionTimeout().multipliedBy(LEADERLESS_TIMEOUTS))
                        < 0) {
            return null;
        }
        if (seen.hasExpired()) {
            return "gives its group up, because no leader has renewed the lease for "
                    + seen.lasts().toSeconds() + " s";
        }
        boolean isLeftOut = seen.mayServe()
                && !instanceState.listing().namesThisInstance(seen.record().getAddressesList());
        return isLong && isLeftOut ? "gives its group up, because the group goes on without it" : null;
    }

    /** A member without a leader waits for the lease and not for voters, so it names nobody. */
    private void tellWhoIsGone() {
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
                        .filter(each -> hasLeader() && now - each.getValue() < GONE_AFTER.toNanos())
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet()));
    }
}
