package io.reactorraft.testkit;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A map of texts, whose commands and rule the test gives. */
class Seats<C> implements StateMachine<C, String> {
    final Map<String, String> owners;
    private final Codec<C> commands;
    private final Rule<C> rule;

    interface Rule<C> extends BiFunction<Map<String, String>, Committed<C>, String> {}

    Seats(Codec<C> commands, Rule<C> rule) {
        this(new TreeMap<>(), commands, rule);
    }

    Seats(Map<String, String> owners, Codec<C> commands, Rule<C> rule) {
        this.owners = owners;
        this.commands = commands;
        this.rule = rule;
    }

    @Override
    public Codec<C> commandCodec() {
        return commands;
    }

    @Override
    public Codec<String> resultCodec() {
        return Codec.utf8();
    }

    @Override
    public String apply(Committed<C> entry) {
        return rule.apply(owners, entry);
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.fromIterable(owners.entrySet().stream()
                        .map(each -> write(each.getKey(), each.getValue()))
                        .toList())
                .map(Codec.utf8()::encode);
    }

    String write(String seat, String owner) {
        return seat + "=" + owner + ";";
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        owners.clear();
        return snapshot.map(Codec.utf8()::decode).doOnNext(this::read).then();
    }

    void read(String line) {
        String[] parts = line.split("[=;]", -1);
        if (parts.length < 3) {
            throw new IllegalArgumentException("no seat: " + line);
        }
        owners.put(parts[0], parts[1]);
    }
}
