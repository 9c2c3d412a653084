package io.reactorraft.client.internal.servers;

import io.reactorraft.client.internal.connection.Document;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a cluster, as one of its servers reports it.
 *
 * @param id null: the server is of release 0.4 or earlier. Empty: the server has no history yet
 * @param generation how often a new cluster was forced from one member
 * @param restoredFrom the cluster whose backup this cluster began with
 */
record History(
        String name,
        @Nullable String id,
        long generation,
        Set<String> memberIds,
        @Nullable History restoredFrom) {

    static History read(Document cluster) {
        return new History(
                cluster.text("clusterId"),
                cluster.findText("history").orElse(null),
                cluster.numberOr("generation", 0),
                cluster.objects("members").stream()
                        .map(member -> member.text("id"))
                        .collect(Collectors.toSet()),
                cluster.findText("restoredFrom")
                        .map(name -> new History(
                                name, cluster.findText("restoredFromHistory").orElse(null), 0, Set.of(), null))
                        .orElse(null));
    }

    /** Without both ids, the name and a common member are all that can be compared. */
    boolean isSameAs(@Nullable History other) {
        if (other == null || !name.equals(other.name)) {
            return false;
        }
        return (id != null && other.id != null)
                ? id.equals(other.id)
                : memberIds.isEmpty() || other.memberIds.isEmpty() || !Collections.disjoint(memberIds, other.memberIds);
    }

    /** Also if both were restored from one cluster, as when the first restore took the wrong backup. */
    boolean succeeds(History former) {
        return restoredFrom != null && (restoredFrom.isSameAs(former) || restoredFrom.isSameAs(former.restoredFrom));
    }

    String describe() {
        return "'" + name + "' "
                + (id == null ? "of the members " + new TreeSet<>(memberIds) : "with the history " + id);
    }
}
