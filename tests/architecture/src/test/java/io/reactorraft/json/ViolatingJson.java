package io.reactorraft.json;

import io.reactorraft.wal.ChronicleLogStore;

/** Uses the log on purpose. */
class ViolatingJson {
    void keepIn(ChronicleLogStore log) {}
}
