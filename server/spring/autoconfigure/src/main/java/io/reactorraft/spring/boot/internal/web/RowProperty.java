package io.reactorraft.spring.boot.internal.web;

import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.TableChange;

/** How a property is written for a browser, with either Jackson. */
enum RowProperty {
    /** A number that JavaScript would round becomes a string, or two keys would be one. Other numbers stay numbers. */
    KEY,
    /** Jackson writes a subtype's name only if the declared type asks for it, and Spring often does not pass that type on. */
    ERASED_VALUE,
    OTHER;

    private static final long MAX_SAFE_INTEGER = (1L << 53) - 1;

    /** @param member the name in Java, which no naming strategy changes */
    static RowProperty of(Class<?> owner, String member, Class<?> declared) {
        if (owner != Row.class && owner != TableChange.class) {
            return OTHER;
        }
        return switch (member) {
            case "key" -> KEY;
            case "value" -> declared == Object.class ? ERASED_VALUE : OTHER;
            default -> OTHER;
        };
    }

    static boolean isExactInJavaScript(long number) {
        return -MAX_SAFE_INTEGER <= number && number <= MAX_SAFE_INTEGER;
    }
}
