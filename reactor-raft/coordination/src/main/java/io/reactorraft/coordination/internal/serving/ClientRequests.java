package io.reactorraft.coordination.internal.serving;

import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;

/** Translates what clients ask into commands. */
final class ClientRequests {
    private ClientRequests() {}

    static Command acquire(ClientSessions.Request request, boolean ifFree) {
        return Commands.acquire(request.session(), request.number(), kind(request.kind()), request.name(), ifFree);
    }

    static Command release(ClientSessions.Request request) {
        return Commands.release(request.session(), request.number(), kind(request.kind()), request.name());
    }

    static Kind kind(ClientSessions.Kind kind) {
        return switch (kind) {
            case LOCK -> Kind.LOCK;
            case LEADERSHIP -> Kind.LEADERSHIP;
        };
    }
}
