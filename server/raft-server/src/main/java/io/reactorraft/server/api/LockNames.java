package io.reactorraft.server.api;

import io.reactorraft.server.text.SettingText;

/**
 * The names of locks and leaderships follow the rule of keys. Some clients and proxies rewrite {@code ./a} or {@code a//b} in a path and
 * others do not, so two programs that use such a name would hold two different locks.
 */
public final class LockNames {

    private LockNames() {}

    /**
     * Returns the name if it follows the rule.
     *
     * @throws IllegalArgumentException if a segment between slashes is empty, {@code .} or {@code ..}
     */
    public static String check(String name) {
        for (String segment : name.split("/", -1)) {
            if (segment.isEmpty() || segment.equals(".") || segment.equals("..")) {
                String wrong = segment.isEmpty()
                        ? "begin or end with a slash, or have two in a row"
                        : "have the segment '" + segment + "'";
                throw new IllegalArgumentException(
                        name.isEmpty()
                                ? "the name must not be empty"
                                : "the name '" + SettingText.shown(name) + "' must not " + wrong
                                        + ": clients and proxies rewrite such paths");
            }
        }
        return name;
    }
}
