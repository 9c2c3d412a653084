package io.reactorraft.coordination.store;

import io.reactorraft.coordination.Coordination;

/** Breaks the store's rule on purpose. */
public class ViolatingStore {
    void lockWith(Coordination coordination) {}
}
