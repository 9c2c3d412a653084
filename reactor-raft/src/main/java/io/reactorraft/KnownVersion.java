package io.reactorraft;

import io.reactorraft.spi.StartRefusedException;
import java.nio.ByteBuffer;
import reactor.core.publisher.Flux;
import reactor.util.context.ContextView;

/**
 * The latest version of the rules that the state machine knows with which a group is founded. {@code found} gets only a Flux of buffers,
 * so this version travels to {@link SavedState} in the subscriber's context.
 *
 * @param machine names the state machine in a message
 * @param latest 0: there is no state machine, as in a tool that writes the state for another program
 */
record KnownVersion(String machine, int latest) {

    /** Returns the same state. If it comes from a backup of a later version, it fails. */
    Flux<ByteBuffer> guard(Flux<ByteBuffer> state) {
        return latest == 0 ? state : state.contextWrite(context -> context.put(KnownVersion.class, this));
    }

    /** Throws if the subscriber founds a group whose state machine does not know the version of the backup. */
    static void require(ContextView subscriber, String backup, int version) {
        KnownVersion known = subscriber.getOrDefault(KnownVersion.class, null);
        if (known != null && known.latest < version) {
            throw new StartRefusedException(
                    StartRefusedException.Kind.NEWER,
                    "the backup " + backup + " was written under version " + version + " of the rules of "
                            + known.machine + ", and this release knows only the versions up to "
                            + known.latest + ": restore it with a release that knows version " + version);
        }
    }
}
