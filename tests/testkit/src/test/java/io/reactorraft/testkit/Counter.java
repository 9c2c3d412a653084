package io.reactorraft.testkit;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Adds up; refuses what is not positive. */
public class Counter implements StateMachine<Long, Long> {
    long value;

    long value() {
        return value;
    }

    @Override
    public Codec<Long> commandCodec() {
        return Codec.int64();
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public Long apply(Committed<Long> entry) {
        if (entry.command() <= 0) {
            throw new RaftException.Rejected("only up");
        }
        return value += entry.command();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.just(Codec.int64().encode(value));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.doOnNext(buffer -> value = Codec.int64().decode(buffer)).then();
    }
}
