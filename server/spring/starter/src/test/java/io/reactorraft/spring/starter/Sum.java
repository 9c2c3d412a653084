package io.reactorraft.spring.starter;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.spring.JsonCodecs;
import java.nio.ByteBuffer;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Replicated state whose commands are written as JSON. */
final class Sum implements StateMachine<Sum.Add, Long> {
    private final Codec<Add> commands;
    private long value;

    /** Adds these numbers. */
    record Add(List<Long> numbers) {}

    Sum(JsonCodecs json) {
        this.commands = json.of(Add.class);
    }

    long value() {
        return value;
    }

    @Override
    public Codec<Add> commandCodec() {
        return commands;
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public Long apply(Committed<Add> entry) {
        for (long number : entry.command().numbers()) {
            value += number;
        }
        return value;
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
