package io.reactorraft;

import io.reactorraft.spi.StartRefusedException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.util.context.ContextView;

/**
 * The parts whose saved state {@code found} would lose without being told to. Like {@link KnownVersion}, they travel to {@link SavedState}
 * in the subscriber's context.
 */
record OmittedParts(Predicate<String> names) {
    /** Returns the same state. If it comes from a file that also has the state of such a part, it fails. */
    Flux<ByteBuffer> guard(Flux<ByteBuffer> state) {
        return state.contextWrite(context -> context.put(OmittedParts.class, this));
    }

    /** Throws if the subscriber founds a group without the state of one of the file's parts. */
    static void requireNone(ContextView subscriber, String file, Collection<String> parts) {
        OmittedParts omitted = subscriber.getOrDefault(OmittedParts.class, null);
        List<String> lost = omitted == null
                ? List.of()
                : parts.stream().filter(omitted.names).toList();
        if (!lost.isEmpty()) {
            throw new StartRefusedException(
                    StartRefusedException.Kind.FOREIGN,
                    file + " also holds the state of the parts " + lost
                            + ", which would be lost: pass SavedState.read(file,"
                            + " name) for each in found(state, ofParts). To drop a part's state, call that method on a builder"
                            + " without the part");
        }
    }
}
