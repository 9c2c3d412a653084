package io.reactorraft.internal.threads;

import io.reactorraft.internal.node.ViolatingHighLayer;

/** Uses a higher layer on purpose, which closes a cycle. */
public class ViolatingLowLayer {
    public final ViolatingHighLayer above = new ViolatingHighLayer();
}
