package io.reactorraft.server.text;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The value of a setting, as people type it and as editors, shells and files of variables save it. Flags, variables, the
 * configuration file and changes of the cluster's settings are all read through this class, so they take the same forms.
 */
public final class SettingText {

    private static final String DOUBLE_QUOTES = "\"\u201C\u201D\u201E\u201F\u00AB\u00BB\u2033";
    private static final String SINGLE_QUOTES = "'`\u2018\u2019\u201A\u201B\u2032";

    /** ASCII's printable characters exist a second time in full width, in the same order. */
    private static final int FIRST_FULL_WIDTH = 0xFF01;

    private static final int LAST_FULL_WIDTH = 0xFF5E;
    private static final int FULL_WIDTH_DISTANCE = FIRST_FULL_WIDTH - '!';

    private SettingText() {}

    /**
     * The text without what surrounds it by accident: blanks, line ends, invisible characters, and one pair of quotes or more.
     * What is inside stays as it is. For names.
     */
    public static String clean(String text) {
        String cleaned = unquoted(trimmed(text));
        return cleaned.equals(text) ? text : clean(cleaned);
    }

    /**
     * As {@link #clean}, and with plain characters in place of full-width ones, typographic dashes and the digits of other
     * scripts; invisible characters are left out. For numbers, addresses and words that we define.
     */
    public static String plain(String text) {
        StringBuilder plain = new StringBuilder();
        clean(text).codePoints().filter(c -> !isInvisible(c)).forEach(c -> plain.appendCodePoint(plain(c)));
        return plain.toString();
    }

    /** As {@link #plain}, in lower case. For words of which only one spelling exists. */
    public static String word(String text) {
        return plain(text).toLowerCase(Locale.ROOT);
    }

    /** The text for a message: characters that nobody would see are written as escapes. */
    public static String shown(String text) {
        StringBuilder shown = new StringBuilder();
        text.codePoints().forEach(c -> {
            if (c == '\r') {
                shown.append("\\r");
            } else if (c == '\n') {
                shown.append("\\n");
            } else if (c == '\t') {
                shown.append("\\t");
            } else if (Character.isISOControl(c) || isInvisible(c) || (c != ' ' && isBlank(c))) {
                shown.append(String.format("\\u%04X", c));
            } else {
                shown.appendCodePoint(c);
            }
        });
        return shown.toString();
    }

    /** For a value that cannot be read: shows it, and says why. */
    public static IllegalArgumentException refused(String text, String why) {
        return new IllegalArgumentException("'" + shown(text) + "' " + why);
    }

    /** As {@link #shown}, of no more than the first characters: for text of strangers, however long it is. */
    public static String excerpt(String text, int most) {
        if (text.length() <= most) {
            return shown(text);
        }
        int end = Character.isHighSurrogate(text.charAt(most - 1)) ? most - 1 : most;
        return shown(text.substring(0, end)) + "...";
    }

    /**
     * The first character that nobody means to have in a name, for a message; null where there is none. Expects a {@link
     * #clean} text, so a quote at either end has no partner.
     */
    public static @Nullable String strayCharacter(String name) {
        for (int at = 0; at < name.length(); at = name.offsetByCodePoints(at, 1)) {
            int c = name.codePointAt(at);
            boolean end = at == 0 || at + Character.charCount(c) == name.length();
            if (Character.isISOControl(c)
                    || isInvisible(c)
                    || !Character.isDefined(c)
                    || c == 0xFFFD
                    || (c != ' ' && isBlank(c))
                    || (end && (DOUBLE_QUOTES + SINGLE_QUOTES).indexOf(c) >= 0)) {
                return named(c);
            }
        }
        return null;
    }

    /** A character by its number and its name in Unicode. */
    public static String named(int character) {
        return String.format("U+%04X, %s", character, Character.getName(character));
    }

    private static String trimmed(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && surrounds(text.codePointAt(from))) {
            from += Character.charCount(text.codePointAt(from));
        }
        while (from < to && surrounds(text.codePointBefore(to))) {
            to -= Character.charCount(text.codePointBefore(to));
        }
        return text.substring(from, to);
    }

    private static boolean surrounds(int c) {
        return isBlank(c) || Character.isISOControl(c) || isInvisible(c);
    }

    /** Without the quotes around it; those of a list's parts are not a pair. */
    private static String unquoted(String text) {
        return isQuoted(text, DOUBLE_QUOTES) || isQuoted(text, SINGLE_QUOTES)
                ? text.substring(1, text.length() - 1)
                : text;
    }

    private static boolean isQuoted(String text, String quotes) {
        int last = text.length() - 1;
        return last > 0
                && quotes.indexOf(text.charAt(0)) >= 0
                && quotes.indexOf(text.charAt(last)) >= 0
                && text.substring(1, last).chars().noneMatch(c -> quotes.indexOf(c) >= 0);
    }

    private static boolean isBlank(int c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c);
    }

    private static boolean isInvisible(int c) {
        return Character.getType(c) == Character.FORMAT;
    }

    private static int plain(int c) {
        if (c >= FIRST_FULL_WIDTH && c <= LAST_FULL_WIDTH) {
            return c - FULL_WIDTH_DISTANCE;
        }
        if (Character.isDigit(c)) {
            return Character.forDigit(Character.digit(c, 10), 10);
        }
        if (Character.getType(c) == Character.DASH_PUNCTUATION || c == '\u2212') {
            return '-';
        }
        return c == '\u3001' ? ',' : isBlank(c) ? ' ' : c;
    }
}
