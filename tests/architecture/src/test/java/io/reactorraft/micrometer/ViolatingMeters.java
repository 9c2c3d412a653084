package io.reactorraft.micrometer;

import io.reactorraft.wal.ChronicleLogStore;

/** Uses the log on purpose. */
class ViolatingMeters {
    void keepIn(ChronicleLogStore log) {}
}
