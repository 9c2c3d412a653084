package io.reactorraft.internal.bootstrap;

import com.google.protobuf.ByteString;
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
final class BootstrapReceiver implements Transport.Receiver {
    private final ForwardReply answer;
    private final Consumer<Member> met;
    private final String id;
    private final Standing standing;
    private final Runnable bootstrapped;
    private volatile boolean hasFound;

    /**
     * @param program what the node tells of its program and its priority, which spares its peers a question for each group
     * @param bootstrapped runs when another member shows that it has the first entry
     */
    BootstrapReceiver(
            NodeRecovery start, Beginning own, Standing.Builder program, Consumer<Member> met, Runnable bootstrapped) {
        this.bootstrapped = bootstrapped;
        this.standing = program.setRunId(start.bootId())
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

    /** The search is over. The node no longer says that it waits, or others might bootstrap a second group on its word. */
    void found() {
        hasFound = true;
    }

    @Override
    public void receive(Message message, ByteString dataId) {}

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
            ForwardRequest request = ForwardRequest.parseFrom(body);
            if (request.getHasBootstrapped()) {
                bootstrapped.run();
            }
            return request.getPing() && !hasFound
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
