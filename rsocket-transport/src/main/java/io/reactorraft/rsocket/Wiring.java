package io.reactorraft.rsocket;

import io.reactorraft.rsocket.internal.network.Backoff;
import io.reactorraft.rsocket.internal.network.Loops;
import io.reactorraft.rsocket.internal.network.QuietLog;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The collaborators that all components of a started transport share. */
record Wiring(
        RSocketTransportConfig config,
        String selfId,
        Loops loops,
        Handshake handshake,
        Dialler dialler,
        Groups groups,
        SnapshotIntakes intakes,
        QuietLog log,
        @Nullable Tls tls) {

    /** The pauses between attempts to reach a peer. */
    Backoff newBackoff() {
        return new Backoff(config.minRedialDelay(), config.maxRedialDelay(), new SplittableRandom());
    }

    /** Logs a warning that remote callers could trigger without limit. See {@link QuietLog#warn}. */
    void warn(String kind, String message) {
        log.warn(kind, message);
    }
}
