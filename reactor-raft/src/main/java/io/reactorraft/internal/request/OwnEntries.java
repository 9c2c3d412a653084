package io.reactorraft.internal.request;

import io.reactorraft.RaftException;
import io.reactorraft.proto.Payload;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Proposes entries of the runtime's own. They are refused if this node does not lead. */
public interface OwnEntries {
    /** On the loop, {@code then} is given the entry's index, or why it was not applied. */
    void propose(Payload entry, long limitNanos, BiConsumer<Long, @Nullable RaftException> then);
}
