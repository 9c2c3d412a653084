package io.reactorraft.internal.discovery;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A list of words, each with the version of the rules under which it came. The word {@code poison} halts it half way. */
final class Words implements StateMachine<String, String> {

    private static final Codec<String> TEXT = Codec.of(
            text -> StandardCharsets.UTF_8.encode(text),
            bytes -> StandardCharsets.UTF_8.decode(bytes).toString());

    final List<String> words = new ArrayList<>();
    final List<Integer> beginnings = new ArrayList<>();
    boolean isBroken;

    /** A word that halts only this replica, half way. */
    String ownPoison = "poison";

    Mono<Void> endOfRestore = Mono.empty();
    int wanted;
    int first = 1;
    private final int version;

    Words(int version) {
        this.version = version;
        this.wanted = version;
    }

    @Override
    public int firstVersion() {
        return first;
    }

    @Override
    public int wantedVersion() {
        return wanted;
    }

    @Override
    public Codec<String> commandCodec() {
        return TEXT;
    }

    @Override
    public Codec<String> resultCodec() {
        return TEXT;
    }

    @Override
    public String apply(Committed<String> entry) {
        words.add(entry.command());
        if (isBroken || entry.command().equals("poison") || entry.command().equals(ownPoison)) {
            throw new IllegalStateException("poisoned");
        }
        return "version " + entry.version();
    }

    @Override
    public void begunAnew(int rules) {
        beginnings.add(rules);
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.fromIterable(List.copyOf(words)).map(StandardCharsets.UTF_8::encode);
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        words.clear();
        return snapshot.doOnNext(
                        bytes -> words.add(StandardCharsets.UTF_8.decode(bytes).toString()))
                .then(endOfRestore);
    }

    @Override
    public int version() {
        return version;
    }
}
