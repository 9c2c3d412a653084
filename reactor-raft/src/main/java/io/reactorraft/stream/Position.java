package io.reactorraft.stream;

import java.io.Serializable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The position in a group's log directly after the entry at {@code index}. It has the same meaning on every member and
 * across restarts.
 *
 * <p>Its string form, such as {@code 9f3c2a1be07d4c55-1234}, needs no escaping in a URL or a {@code Last-Event-ID}
 * header.
 *
 * <p>Compare positions only by their index. An {@link Update.Reset} may have a lower index than the previous update.
 *
 * @param history 16 hexadecimal digits that distinguish this log from other logs with the same indices: those of other
 *     groups, and this group's log before a restore or a forced new cluster. Do not compare these values yourself,
 *     because after an upgrade from release 0.5 the last digits may differ between members
 */
public record Position(String history, long index) implements Serializable {
    private static final Pattern HISTORY = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{16})-([0-9]{1,18})");
    private static final long MAX_INDEX = 999_999_999_999_999_999L;
    private static final int MAX_SHOWN_CHARACTERS = 60;

    public Position {
        if (!HISTORY.matcher(history).matches()) {
            throw new IllegalArgumentException(
                    "the history of a position is 16 hexadecimal digits in lower case, got '" + shown(history) + "'");
        }
        if (index < 0 || index > MAX_INDEX) {
            throw new IllegalArgumentException("the index of a position is 0 to " + MAX_INDEX + ", got " + index);
        }
    }

    /**
     * Parses the result of {@link #toString}, ignoring surrounding whitespace.
     *
     * @throws IllegalArgumentException if the text is not a valid position
     */
    public static Position parse(String text) {
        Matcher parts = TEXT.matcher(text.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "'" + shown(text) + "' is no position: a position is 16 hexadecimal digits in"
                            + " lower case, a hyphen and an index, such as 9f3c2a1be07d4c55-1234");
        }
        return new Position(parts.group(1), Long.parseLong(parts.group(2)));
    }

    /** An alias for {@link #parse} that lets Spring convert a header or request parameter to a {@code Position}. */
    public static Position of(String text) {
        return parse(text);
    }

    /** The text may come from a stranger, and the message may go to a log or into a page. */
    private static String shown(String text) {
        boolean isLong = text.length() > MAX_SHOWN_CHARACTERS;
        String begin = isLong ? text.substring(0, MAX_SHOWN_CHARACTERS) : text;
        return begin.replaceAll("[^\\w .,:;=/+\"-]", "?") + (isLong ? "..." : "");
    }

    /** Returns the position after another entry of the same log, as in {@code position.at(committed.index())}. */
    public Position at(long otherIndex) {
        return new Position(history, otherIndex);
    }

    @Override
    public String toString() {
        return history + "-" + index;
    }
}
