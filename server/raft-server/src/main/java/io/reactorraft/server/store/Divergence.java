package io.reactorraft.server.store;

import java.util.List;

/**
 * Reports that replicas had different states at the same index.
 *
 * @param index the index of the entry at which the states were compared
 * @param members the members that differ from the majority of the reports, or all that reported if no state has a
 *     majority
 */
public record Divergence(long index, List<String> members) {

    public Divergence {
        members = List.copyOf(members);
    }
}
