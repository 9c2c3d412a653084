package io.reactorraft.internal.check;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.HashedState;
import java.nio.ByteBuffer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Adds numbers up, and rejects those above its limit. */
class Box implements StateMachine<Long, Long> {
    private final long limit;
    long sum;

    Box(long limit) {
        this.limit = limit;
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
        if (entry.command() > limit) {
            throw new RaftException.Rejected("too many");
        }
        sum += entry.command();
        return sum;
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.just(Codec.int64().encode(sum));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.doOnNext(buffer -> sum = Codec.int64().decode(buffer)).then();
    }

    /** The same with a hash, whose calls are counted. */
    static class Hashed extends Box implements HashedState {
        int hashes;

        Hashed() {
            super(Long.MAX_VALUE);
        }

        @Override
        public long stateHash(int version) {
            hashes++;
            return sum;
        }
    }
}
