package io.reactorraft.simulation;

import java.util.List;

/** A line of a script's output, put together from words that are left out where they do not apply. */
final class Words {
    private final StringBuilder text;

    Words(String first) {
        text = new StringBuilder(first);
    }

    Words add(boolean applies, String word) {
        return attach(applies, " " + word);
    }

    /** Without a space before it. */
    Words attach(boolean applies, String more) {
        text.append(applies ? more : "");
        return this;
    }

    /** The lines in brackets, each indented on a line of its own. */
    static String block(List<String> lines) {
        return "[\n" + String.join("\n", lines).indent(2) + "]";
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
