package io.reactorraft.internal.proposal;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.spi.Transport.NotSentException;
import java.nio.ByteBuffer;
import reactor.core.publisher.Mono;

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

    /** A request of this node. */
    static ByteBuffer bytes(NodeContext node, ForwardRequest.Builder request) {
        return request.setGroupId(node.groupId())
                .setFrom(node.settings().id())
                .build()
                .toByteString()
                .asReadOnlyByteBuffer();
    }

    /**
     * Asks the leader, which is another member. Emits its answer once the request is carried out; else an error says why not.
     *
     * @param doubt what may have happened if the connection breaks
     */
    public static Mono<ForwardReply> askLeader(
            NodeContext node, MemberDirectory members, Member leader, ForwardRequest.Builder request, String doubt) {
        return ask(node, leader.address(), request)
                .onErrorMap(error -> error instanceof NotSentException
                        ? new RaftException.NotLeader("the leader " + leader.id() + " could not be reached", leader)
                        : new RaftException.OutcomeUnknown(
                                error instanceof InvalidProtocolBufferException
                                        ? "the leader's answer could not be read"
                                        : "the connection to the leader " + leader.id() + " failed; " + doubt,
                                error))
                .flatMap(reply -> reply.getOutcome() == ForwardReply.Outcome.APPLIED
                        ? Mono.just(reply)
                        : Mono.error(Forwarding.failure(reply, members)));
    }
}
