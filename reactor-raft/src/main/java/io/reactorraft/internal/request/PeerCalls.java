package io.reactorraft.internal.request;

import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Requests of this node to other members. */
public final class PeerCalls {
    private PeerCalls() {}

    /** Asks whoever is at this address who it is, and how far it has come. The answer names one member. */
    public static Mono<ForwardReply> ping(NodeContext node, String address) {
        return ask(node, address, ForwardRequest.newBuilder().setPing(true))
                .filter(reply -> reply.getMembers().getMembersCount() > 0)
                .switchIfEmpty(Mono.error(() -> new IllegalStateException("its answer names no member")));
    }

    /** Sends a request of this node to whoever is at this address. */
    public static Mono<ForwardReply> ask(NodeContext node, String address, ForwardRequest.Builder request) {
        return node.services()
                .transport()
                .request(node.groupId(), address, bytes(node, request))
                .flatMap(bytes -> Mono.fromCallable(() -> ForwardReply.parseFrom(bytes)));
    }

    /**
     * Limits the time for an answer. A failure passes the timeout as a value, because Reactor would log one that comes a moment too late
     * as a dropped error.
     */
    public static <T> Mono<T> within(Mono<T> call, Duration limit, Mono<T> otherwise, Scheduler timers) {
        return call.materialize()
                .timeout(limit, otherwise.materialize(), timers)
                .dematerialize();
    }

    /** A request of this node. */
    public static ByteBuffer bytes(NodeContext node, ForwardRequest.Builder request) {
        return request.setGroupId(node.groupId())
                .setFrom(node.settings().id())
                .build()
                .toByteString()
                .asReadOnlyByteBuffer();
    }
}
