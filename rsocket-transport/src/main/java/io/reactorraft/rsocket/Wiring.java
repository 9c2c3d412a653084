package io.reactorraft.rsocket;

import io.reactorraft.rsocket.internal.network.Loops;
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

    /** Logs a warning that remote callers could trigger without limit. See {@link QuietLog#warn}. */
    void warn(String kind, String message) {
        log.warn(kind, message);
    }
}
