package io.reactorraft.internal.rollout;

import java.util.List;

/** Bounds what a message repeats of a codec's words, which may quote the command. */
final class Quotes {
    static final int MAX_NAMED_PARTS = 16;
    static final int MAX_QUOTED_CHARS = 300;

    private Quotes() {}

    static List<String> first(List<String> parts) {
        return parts.stream()
                .map(Quotes::clipped)
                .distinct()
                .limit(MAX_NAMED_PARTS)
                .toList();
    }

    static String clipped(String text) {
        return text.length() <= MAX_QUOTED_CHARS ? text : text.substring(0, MAX_QUOTED_CHARS) + "...";
    }
}
