package io.reactorraft.integration;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Counts commands, and keeps nothing of their bytes. */
final class Counter implements StateMachine<byte[], Long> {
    private long count;

    @Override
    public Codec<byte[]> commandCodec() {
        return Codec.bytes();
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public boolean needsOneThread() {
        return false;
    }

    @Override
    public Long apply(Committed<byte[]> entry) {
        return ++count;
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.just(Codec.int64().encode(count));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.doOnNext(buffer -> count = buffer.getLong()).then();
    }
}
