package io.reactorraft.internal.bootstrap;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.Beginning;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Answers peers while this node has no group yet: it says who the node is, and that the node waits. It takes no part in
 * anything else.
 */
final class WaitingGate implements Transport.Receiver {
    private final ForwardReply answer;
    private final Consumer<Member> met;
    private final String id;
    private final Standing standing;

    WaitingGate(NodeRecovery start, Beginning own, Consumer<Member> met) {
        this.standing = Standing.newBuilder()
                .setRunId(start.bootId())
                .setBegunAt(start.lastIndex())
                .setGeneration(start.groupGeneration())
                .build();
        this.id = start.self().getId();
        this.met = met;
        this.answer = ForwardReply.newBuilder()
                .setOutcome(ForwardReply.Outcome.APPLIED)
                .setMembers(MemberList.newBuilder().addMembers(start.self()))
                .setBeginning(own)
                .build();
    }

    @Override
    public void receive(Message message) {}

    @Override
    public void unreachable(String peerId) {}

    @Override
    public void met(Member peer) {
        met.accept(peer);
    }

    @Override
    public Standing standing() {
        return standing;
    }

    @Override
    public Mono<ByteBuffer> request(ByteBuffer body) {
        try {
            return ForwardRequest.parseFrom(body).getPing()
                    ? Mono.just(answer.toByteString().asReadOnlyByteBuffer())
                    : notYet();
        } catch (InvalidProtocolBufferException garbled) {
            return Mono.error(garbled);
        }
    }

    @Override
    public Mono<Void> snapshot(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return notYet();
    }

    private <T> Mono<T> notYet() {
        return Mono.error(new IllegalStateException("'" + id + "' has found no group yet"));
    }
}
