package io.reactorraft.server;

import io.reactorraft.coordination.internal.store.ViolatingStore;

/** Breaks the server's rule on purpose. */
class ViolatingServer {
    void reachInto(ViolatingStore store) {}
}
