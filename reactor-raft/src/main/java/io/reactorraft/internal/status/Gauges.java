package io.reactorraft.internal.status;

import io.reactorraft.Peer;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.spi.Metric;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports the status of the node as gauges. A gauge keeps its last value for ever, so what no longer holds is taken
 * back. Loop only.
 */
final class Gauges {

    /** The meters of a former member are removed again at so many measurements: a late message to that member brings them back. */
    private static final int FORGETTINGS = 30;

    private final NodeContext node;
    private final Applier<?, ?> applier;
    private Map<String, Long> lags = Map.of();
    private volatile Set<String> members = Set.of();
    private final Map<String, Integer> former = new ConcurrentHashMap<>(); // how often each is still to be forgotten
    private long waited;
    private long toldBefore;

    Gauges(NodeContext node, Applier<?, ?> applier) {
        this.node = node;
        this.applier = applier;
    }

    void measure(RawNode core, boolean leads, List<Peer> peers) {
        node.record(Metric.TERM, core.term());
        node.record(Metric.HAS_LEADER, core.leaderId().isEmpty() ? 0 : 1);
        node.record(Metric.IS_LEADER, leads ? 1 : 0);
        node.record(Metric.COMMIT_INDEX, core.commitIndex());
        node.record(Metric.APPLIED_INDEX, core.appliedIndex());
        node.record(Metric.SESSIONS_OPEN, applier.view().openSessions());
        node.record(Metric.SIGNALS_WAITING, signalsThatWait());
        Map<String, Long> now = new HashMap<>();
        for (Peer peer : peers) {
            Peer.Progress progress = peer.progress();
            if (progress != null && !peer.member().id().equals(node.settings().id())) {
                now.put(peer.member().id(), Math.max(0, core.lastIndex() - progress.match()));
            }
        }
        recordLags(now);
        forgetAllBut(peers);
    }

    private void forgetAllBut(List<Peer> peers) {
        Set<String> now = peers.stream().map(peer -> peer.member().id()).collect(Collectors.toSet());
        int times = node.settings().policy().leavesAtStop() ? FORGETTINGS : 1; // only there do ids change without end
        members.stream().filter(id -> !now.contains(id)).forEach(id -> former.put(id, times));
        members = now;
        former.keySet().forEach(id -> node.services().metrics().forget(node.groupId(), id));
        former.replaceAll((id, left) -> left - 1);
        former.values().removeIf(left -> left == 0);
    }

    /** Removes the meters of all peers. Any thread. */
    void forget(Collection<String> present) {
        Stream.of(present, members, former.keySet())
                .flatMap(Collection::stream)
                .forEach(id -> node.services().metrics().forget(node.groupId(), id));
    }

    /** Those that waited at the last measurement already: under load some always wait for a moment. */
    private long signalsThatWait() {
        long told = node.signals().done();
        long stillWait = Math.max(0, waited - (told - toldBefore));
        waited = node.signals().backlog();
        toldBefore = told;
        return stillWait;
    }

    /** The node has ended: it neither leads nor follows, and nothing waits. */
    void end() {
        node.record(Metric.HAS_LEADER, 0);
        node.record(Metric.IS_LEADER, 0);
        node.record(Metric.PROPOSALS_PENDING, 0);
        node.record(Metric.READS_PENDING, 0);
        recordLags(Map.of());
    }

    /** Only a leader knows how far its peers are. A peer that this node follows no more lags by nothing. */
    private void recordLags(Map<String, Long> now) {
        lags.keySet().stream().filter(id -> !now.containsKey(id)).forEach(id -> recordLag(id, 0));
        now.forEach(this::recordLag);
        lags = now;
    }

    private void recordLag(String peerId, long entries) {
        node.services().metrics().record(Metric.PEER_LAG, node.groupId(), peerId, entries);
    }
}
