package io.reactorraft.spring;

import io.reactorraft.wal.ChronicleLogStore;

/** Uses the log on purpose. */
class ViolatingStarter {
    void keepIn(ChronicleLogStore log) {}
}
