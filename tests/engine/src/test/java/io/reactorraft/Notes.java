package io.reactorraft;

import io.reactorraft.machine.PureMachine;
import io.reactorraft.machine.Step;

/** Appends each command to a text. "repair" removes the question marks, which a {@link PickyCodec} refuses. */
public final class Notes extends PureMachine<String, String, String> {
    private final Codec<String> states;

    public Notes(Codec<String> states) {
        super("");
        this.states = states;
    }

    @Override
    public Step<String, String> apply(String text, Committed<String> entry) {
        return new Step<>(entry.command().equals("repair") ? text.replace("?", "") : text + entry.command(), "done");
    }

    /** No early check keeps the question mark out, as with a large state. */
    @Override
    public void tryOut(Committed<String> entry) {}

    @Override
    public Codec<String> stateCodec() {
        return states;
    }

    @Override
    public Codec<String> commandCodec() {
        return Codec.utf8();
    }

    @Override
    public Codec<String> resultCodec() {
        return Codec.utf8();
    }
}
