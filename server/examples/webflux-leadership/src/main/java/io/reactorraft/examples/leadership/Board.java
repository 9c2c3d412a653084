package io.reactorraft.examples.leadership;

import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.machine.Step;
import io.reactorraft.spring.JsonMachine;
import java.util.List;
import java.util.stream.Stream;

/** The latest messages, the oldest first. It is a part of the group's state, since {@link Counter} is the application's own state machine. */
final class Board extends JsonMachine<List<String>, String, Integer> {
    static final int MAX_MESSAGES = 50;
    static final int MAX_CHARACTERS = 280;

    Board() {
        super(List.of());
    }

    /** Answers how many messages the board has. A rejected message appears in no stream. */
    @Override
    public Step<List<String>, Integer> apply(List<String> messages, Committed<String> entry) {
        String text = entry.command();
        if (text.isBlank() || text.length() > MAX_CHARACTERS) {
            throw new RaftException.Rejected("a message has 1 to " + MAX_CHARACTERS + " characters, and is not blank");
        }
        List<String> latest = Stream.concat(messages.stream(), Stream.of(text))
                .skip(messages.size() < MAX_MESSAGES ? 0 : 1)
                .toList();
        return new Step<>(latest, latest.size());
    }
}
