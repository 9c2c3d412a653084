package io.reactorraft.internal.peers;

import io.reactorraft.Alarm;
import io.reactorraft.Member;
import io.reactorraft.Peer;
import io.reactorraft.RaftStatus;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.proto.ConfState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Finds out why a self-managing group has no leader. If gone voters leave no majority, the group is lost. If the missing voters are
 * still listed, they may run behind a partition. Then the group waits, and an alarm says for whom.
 *
 * <p><b>Threads.</b> Loop only, but for {@link #areGoneForGood}.
 */
final class MissingVoters {

    /** So long a member is without a leader before it draws conclusions; with slow elections, {@link #TIMEOUTS_TO_WAIT} of those. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int TIMEOUTS_TO_WAIT = 5;

    private final String selfId;
    private final GoneMembers goneMembers;
    private final long patienceNanos;
    private boolean isWithoutLeader;
    private long sinceNanos;
    private List<Alarm> alarms = List.of();
    private volatile boolean areGoneForGood;

    MissingVoters(NodeSettings settings, GoneMembers goneMembers) {
        this.selfId = settings.id();
        this.goneMembers = goneMembers;
        this.patienceNanos = Math.max(
                TIMEOUT.toNanos(),
                TIMEOUTS_TO_WAIT * settings.config().electionTimeout().toNanos());
    }

    /** Once a tick. */
    void tick(RaftStatus status, ConfState configuration, long nowNanos) {
        if (!isWithoutLeader) {
            sinceNanos = nowNanos;
        }
        isWithoutLeader = status.leadership().leaderId() == null;
        boolean isOverdue = isWithoutLeader && nowNanos - sinceNanos >= patienceNanos;
        List<Member> missing = isOverdue ? missingVoters(status.peers()) : List.of();
        List<String> gone =
                missing.stream().filter(this::isGone).map(Member::id).toList();
        List<String> all = missing.stream().map(Member::id).toList();
        areGoneForGood = leaveNoMajority(gone, configuration);
        alarms = !areGoneForGood && leaveNoMajority(all, configuration)
                ? List.of(alarm(missing.stream().filter(each -> !isGone(each)).toList()))
                : List.of();
    }

    /** Whether gone voters leave no majority. */
    boolean areGoneForGood() {
        return areGoneForGood;
    }

    List<Alarm> alarms() {
        return alarms;
    }

    private List<Member> missingVoters(List<Peer> peers) {
        return peers.stream()
                .filter(peer -> peer.contact() == null || !peer.contact().reachable())
                .map(Peer::member)
                .filter(member -> !member.learner() && !member.id().equals(selfId))
                .toList();
    }

    private boolean isGone(Member silent) {
        return goneMembers.isDisplaced(silent.id()) || goneMembers.isUnlisted(silent.address());
    }

    /** A joint configuration needs a majority of each half. */
    static boolean leaveNoMajority(Collection<String> lacking, ConfState configuration) {
        return leaveNoMajority(lacking, configuration.getVotersList())
                || leaveNoMajority(lacking, configuration.getVotersOutgoingList());
    }

    private static boolean leaveNoMajority(Collection<String> lacking, List<String> voters) {
        return !voters.isEmpty()
                && voters.stream().filter(id -> !lacking.contains(id)).count() <= voters.size() / 2;
    }

    private static Alarm alarm(List<Member> awaited) {
        List<String> addresses = awaited.stream().map(Member::address).sorted().toList();
        return new Alarm(
                Alarm.Kind.NO_MAJORITY,
                "the group has no majority, and waits for voters that are listed and do not answer: "
                        + String.join(", ", addresses)
                        + ". If they run, mend the network. If a machine is off, take it off the list (kubectl delete pod NAME --force)."
                        + " If no member runs at an address that stays listed, stop waiting for it ("
                        + Advice.bootstrapWithout(addresses.get(0)) + ")");
    }
}
