package io.reactorraft.sql;

import io.reactorraft.wal.ChronicleLogStore;

/** Uses the log on purpose. */
class ViolatingTable {
    void keepIn(ChronicleLogStore log) {}
}
