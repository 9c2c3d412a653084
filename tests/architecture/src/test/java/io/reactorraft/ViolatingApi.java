package io.reactorraft;

import io.reactorraft.internal.node.ViolatingHighLayer;
import java.util.List;

/** Is a second door to the runtime on purpose, and shows an internal type. */
public class ViolatingApi {
    public List<ViolatingHighLayer> shown() {
        return List.of(new ViolatingHighLayer());
    }
}
