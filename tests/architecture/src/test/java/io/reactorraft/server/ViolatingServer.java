package io.reactorraft.server;

import io.reactorraft.coordination.store.ViolatingStore;

/** Breaks the server's rule on purpose. */
class ViolatingServer {
    void reachInto(ViolatingStore store) {}
}
