package io.reactorraft.simulation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The nodes of a script, numbered from 1, and the network between them. Not for several threads. */
final class Cluster {

    /** No script has more nodes. */
    static final int MAX_NODES = 1000;

    private final Output output;
    private final int maxRounds;
    private final EntrySizes sizes = new EntrySizes();
    private final Network network = new Network();
    private final Map<String, ScriptedNode> nodes = new LinkedHashMap<>();

    /** {@code maxRounds}: a cluster that is still busy after so many rounds of {@link #stabilize} never becomes quiet. */
    Cluster(Output output, int maxRounds) {
        this.output = output;
        this.maxRounds = maxRounds;
    }

    Network network() {
        return network;
    }

    List<ScriptedNode> nodes() {
        return List.copyOf(nodes.values());
    }

    ScriptedNode node(String id) throws CommandException {
        ScriptedNode node = nodes.get(id);
        if (node == null) {
            throw new CommandException("there is no node " + Ids.print(id) + ", only 1 to " + nodes.size());
        }
        return node;
    }

    void add(int count, NodeOptions options) throws CommandException {
        if (nodes.size() + count > MAX_NODES) {
            throw new CommandException("more than " + MAX_NODES + " nodes");
        }
        for (int i = 0; i < count; i++) {
            String id = Integer.toString(nodes.size() + 1);
            nodes.put(id, new ScriptedNode(id, options, sizes, network, output));
        }
    }

    /** Goes through all phases, and in each phase through these nodes, until a whole round has found no work. */
    void stabilize(List<ScriptedNode> chosen) throws CommandException {
        for (int round = 0; hasWork(chosen); round++) {
            if (round == maxRounds) {
                throw new CommandException("not quiet after " + maxRounds + " rounds");
            }
            for (Phase phase : Phase.values()) {
                for (ScriptedNode node : chosen) {
                    if (node.hasWork(phase)) {
                        output.under(phase.headingFor(node), () -> node.takeTurn(phase));
                    }
                }
            }
        }
    }

    private static boolean hasWork(List<ScriptedNode> chosen) {
        return chosen.stream().anyMatch(node -> Stream.of(Phase.values()).anyMatch(node::hasWork));
    }
}
