package io.reactorraft.testkit.internal.history;

import org.jspecify.annotations.Nullable;

/**
 * A response from a key-value store.
 *
 * @param done whether the call succeeded. False if its condition failed or the key was not found
 * @param value the value that a get returned, or null for other calls
 */
public record KeyValueAnswer(boolean done, @Nullable String value) {

    /** A change was made. */
    public static final KeyValueAnswer DONE = new KeyValueAnswer(true, null);

    /** The condition failed and nothing was changed, or the requested key does not exist. */
    public static final KeyValueAnswer NOTHING = new KeyValueAnswer(false, null);

    /** Creates the response to a get. Pass null if the key does not exist. */
    public static KeyValueAnswer found(@Nullable String value) {
        return value == null ? NOTHING : new KeyValueAnswer(true, value);
    }

    /** Returns {@code done}, {@code nothing}, or the value in single quotes. */
    @Override
    public String toString() {
        if (!done) {
            return "nothing";
        }
        return value == null ? "done" : "'" + value + "'";
    }
}
