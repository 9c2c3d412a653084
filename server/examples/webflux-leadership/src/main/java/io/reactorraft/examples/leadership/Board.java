package io.reactorraft.examples.leadership;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The latest messages. It is a part of the group's state, since {@link Counter} is the application's own state machine. */
final class Board implements StateMachine<String, Long> {
    static final int MAX_MESSAGES = 50;
    static final int MAX_CHARACTERS = 280;

    private final Deque<String> messages = new ArrayDeque<>();

    /** A copy, with the oldest message first. */
    List<String> messages() {
        return List.copyOf(messages);
    }

    @Override
    public Codec<String> commandCodec() {
        return Codec.utf8();
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    /** Answers how many messages the board has. A rejected message appears in no stream. */
    @Override
    public Long apply(Committed<String> entry) {
        String text = entry.command();
        if (text.isBlank() || text.length() > MAX_CHARACTERS) {
            throw new RaftException.Rejected("a message has 1 to " + MAX_CHARACTERS + " characters, and is not blank");
        }
        messages.addLast(text);
        if (messages.size() > MAX_MESSAGES) {
            messages.removeFirst();
        }
        return (long) messages.size();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.fromIterable(messages()).map(Codec.utf8()::encode);
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        messages.clear();
        return snapshot.map(Codec.utf8()::decode).doOnNext(messages::addLast).then();
    }
}
