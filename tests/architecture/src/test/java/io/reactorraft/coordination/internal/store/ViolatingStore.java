package io.reactorraft.coordination.internal.store;

import io.reactorraft.coordination.Coordination;

/** Breaks the store's rule on purpose. */
public class ViolatingStore {
    void lockWith(Coordination coordination) {}
}
