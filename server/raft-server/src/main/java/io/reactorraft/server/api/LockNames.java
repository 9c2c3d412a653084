package io.reactorraft.server.api;

import io.reactorraft.coordination.internal.store.PathRule;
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
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name must not be empty");
        }
        String fault = PathRule.faultOf(name);
        if (fault != null) {
            throw new IllegalArgumentException("the name '" + SettingText.shown(name) + "' must not " + fault);
        }
        return name;
    }
}
