package io.reactorraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** What many tests do to a {@link VirtualCluster}, or ask of it. */
public final class ClusterSteps {
    private ClusterSteps() {}

    /** Writes "w0", "w1" and so on at this node, each after the one before was acknowledged. */
    public static List<String> write(VirtualCluster cluster, String id, int from, int to) {
        List<String> written = new ArrayList<>();
        for (int i = from; i < to; i++) {
            Told<Applied<Long>> told = Told.of(cluster.node(id).propose("w" + i));
            for (int waited = 0; !told.done() && waited < 1_000; waited++) {
                cluster.pass(Duration.ofMillis(2));
            }
            assertThat(told.value().index()).isPositive();
            written.add("w" + i);
        }
        return written;
    }

    /** Stops these nodes in order, one after the other. */
    public static void stop(VirtualCluster cluster, String... ids) {
        for (String id : ids) {
            Told<Void> stopped = Told.of(cluster.node(id).stop());
            cluster.pass(Duration.ofSeconds(10));
            assertThat(stopped.done()).isTrue();
        }
    }

    /** The voters, as this node knows them. */
    public static List<String> voters(VirtualCluster cluster, String id) {
        return cluster.node(id).membership().members().stream()
                .filter(member -> !member.learner())
                .map(Member::id)
                .sorted()
                .toList();
    }

    /** Passes time until one of these nodes leads. A killed node may still say that it does. */
    public static String leaderOf(VirtualCluster cluster, String... ids) {
        for (int i = 0; i < 1_000; i++) {
            for (String id : ids) {
                if (cluster.node(id).status().leadership().leading()) {
                    return id;
                }
            }
            cluster.pass(Duration.ofMillis(10));
        }
        throw new AssertionError("none of " + List.of(ids) + " leads");
    }

    /** All nodes but this one, in the order of their ids. */
    public static List<String> others(VirtualCluster cluster, String id) {
        return cluster.nodes.keySet().stream()
                .filter(each -> !each.equals(id))
                .sorted()
                .toList();
    }

    public static String third(VirtualCluster cluster, String one, String other) {
        return others(cluster, one).stream()
                .filter(id -> !id.equals(other))
                .findFirst()
                .orElseThrow();
    }

    /** Asks all nodes to skip each entry at which one has halted, as an operator does who reads their alarms. */
    public static void skipWhereHalted(VirtualCluster cluster, String... absentVoters) {
        List<RaftNode<String, Long>> all =
                cluster.nodes.keySet().stream().sorted().map(cluster::node).toList();
        all.stream()
                .flatMap(node -> node.status().alarms().stream())
                .filter(alarm -> alarm.kind() == Alarm.Kind.APPLIER_HALTED)
                .mapToLong(ClusterSteps::haltedAt)
                .distinct()
                .forEach(index -> all.forEach(node -> Told.of(node.skip(index, Set.of(absentVoters)))));
    }

    /** The index that the alarm of a halted node names. */
    public static long haltedAt(Alarm halted) {
        return Long.parseLong(halted.message().replaceFirst("(?s).*?entry at index (\\d+).*", "$1"));
    }
}
