package io.reactorraft.internal.standalone;

import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.util.Collection;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The transport of a node without peers. */
public final class NoTransport implements Transport {

    @Override
    public Mono<String> start(Identity self, String listenAddress) {
        return Mono.just(listenAddress);
    }

    @Override
    public Disposable join(String groupId, Receiver receiver) {
        return Disposables.single();
    }

    @Override
    public void peers(String groupId, Collection<io.reactorraft.proto.Member> peers) {}

    @Override
    public void send(String groupId, Message message) {}

    @Override
    public Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return nobody();
    }

    @Override
    public Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body) {
        return nobody();
    }

    private static <T> Mono<T> nobody() {
        return Mono.error(new NotSentException("a standalone node has no peers"));
    }

    @Override
    public Mono<Void> close() {
        return Mono.empty();
    }
}
