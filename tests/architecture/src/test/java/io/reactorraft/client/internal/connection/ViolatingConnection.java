package io.reactorraft.client.internal.connection;

import io.reactorraft.client.RaftClient;
import io.reactorraft.wal.ChronicleLogStore;

/** Uses the wiring of its module, and the log, on purpose. */
class ViolatingConnection {
    void reachUp(RaftClient client, ChronicleLogStore log) {}
}
