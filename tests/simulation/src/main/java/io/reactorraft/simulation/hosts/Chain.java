package io.reactorraft.simulation.hosts;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A state machine whose state is a hash of all commands. Its snapshot repeats that state on each of its pages. */
class Chain implements StateMachine<ByteBuffer, Long> {
    static final int PAGE_BYTES = 256 << 10;

    final Shard shard;

    /** Of the last command. */
    long index;

    long hash;

    Chain(Shard shard) {
        this.shard = shard;
    }

    @Override
    public Codec<ByteBuffer> commandCodec() {
        return Codec.of(ByteBuffer::duplicate, ByteBuffer::slice);
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public Long apply(Committed<ByteBuffer> entry) {
        index = entry.index();
        hash = hash * 0x9E3779B97F4A7C15L + entry.command().getLong(0);
        shard.group.requireState(shard.toString(), index, hash);
        return hash;
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        ByteBuffer page = ByteBuffer.allocate(shard.group.storeBytes > 0 ? PAGE_BYTES : 2 * Long.BYTES)
                .putLong(0, index)
                .putLong(Long.BYTES, hash);
        return Flux.range(0, shard.group.pages).map(number -> page.asReadOnlyBuffer());
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.index()
                .doOnNext(page -> restorePage(page.getT1(), page.getT2().slice()))
                .count()
                .doOnNext(count -> {
                    if (count != shard.group.pages) {
                        shard.violation("restores " + count + " of " + shard.group.pages + " pages");
                    }
                })
                .then();
    }

    void restorePage(long number, ByteBuffer page) {
        if (number > 0 && index != page.getLong(0)) {
            shard.violation("restores pages of two states");
        }
        index = page.getLong(0);
        hash = page.getLong(Long.BYTES);
        shard.group.requireState(shard.toString(), index, hash);
    }
}
