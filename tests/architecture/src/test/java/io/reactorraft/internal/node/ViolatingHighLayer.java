package io.reactorraft.internal.node;

import io.reactorraft.internal.threads.ViolatingLowLayer;

/** The other half of a cycle. */
public class ViolatingHighLayer {
    public ViolatingLowLayer below() {
        return new ViolatingLowLayer();
    }
}
