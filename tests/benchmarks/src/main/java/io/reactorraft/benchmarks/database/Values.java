package io.reactorraft.benchmarks.database;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Byte arrays by their first four bytes. A command replaces one of them. */
final class Values implements StateMachine<byte[], Long> {

    private final Map<Integer, byte[]> values = new HashMap<>();

    @Override
    public Codec<byte[]> commandCodec() {
        return Codec.of(ByteBuffer::wrap, Values::copy);
    }

    private static byte[] copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public Long apply(Committed<byte[]> entry) {
        put(entry.command());
        return (long) values.size();
    }

    private void put(byte[] value) {
        values.put(ByteBuffer.wrap(value).getInt(), value);
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.fromIterable(List.copyOf(values.values())).map(ByteBuffer::wrap);
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        values.clear();
        return snapshot.map(Values::copy).doOnNext(this::put).then();
    }
}
