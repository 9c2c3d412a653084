package io.reactorraft.client.internal.servers;

import io.reactorraft.client.internal.connection.Document;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a cluster, as one of its servers reports it.
 *
 * @param id null: the cluster is known only from a backup of release 0.4 or earlier. Empty: the server has no history yet
 * @param generation how often a new cluster was forced from one member
 * @param restoredFrom the cluster whose backup this cluster began with
 */
record History(
        String name,
        @Nullable String id,
        long generation,
        @Nullable History restoredFrom) {

    static History read(Document cluster) {
        return new History(
                cluster.text("clusterId"),
                cluster.findText("history").orElse(null),
                cluster.numberOr("generation", 0),
                cluster.findText("restoredFrom")
                        .map(name -> new History(
                                name, cluster.findText("restoredFromHistory").orElse(null), 0, null))
                        .orElse(null));
    }

    /** Without both ids, the name is all that can be compared. */
    boolean isSameAs(@Nullable History other) {
        return other != null && name.equals(other.name) && (id == null || other.id == null || id.equals(other.id));
    }

    /** Also if both were restored from one cluster, as when the first restore took the wrong backup. */
    boolean succeeds(History former) {
        return restoredFrom != null && (restoredFrom.isSameAs(former) || restoredFrom.isSameAs(former.restoredFrom));
    }

    String describe() {
        return "'" + name + "' with the history " + id;
    }
}
