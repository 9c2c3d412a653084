package io.reactorraft.server.text;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of a setting, as people type it and as editors, shells and files of variables save it. Flags, variables, the
 * configuration file and changes of the cluster's settings are all read through this class, so they take the same forms. It
 * removes spaces and plain quotes around a value, and repairs nothing else: any other character is named in a refusal.
 */
public final class SettingText {

    private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"|'[^']*'");

    /** The characters that cannot be seen, or cannot be told from a space. */
    private static final String HIDDEN = "[\\p{C}\\p{Z}\\uFFFD&&[^ \\p{Co}]]";

    private static final String QUOTE = "[\"'`\\u00AB\\u00BB\\u2018-\\u201F\\u2032\\u2033]";
    private static final String AT_AN_END = "\\A%1$s|%1$s\\z".formatted("[" + HIDDEN + QUOTE + "]");

    /** All beyond ASCII but letters, and the letters of ASCII in full width. */
    private static final String LOOKALIKE = "[^\\p{ASCII}\\p{L}\\p{M}]|[\\uFF01-\\uFF5E]";

    private static final Pattern IN_A_LINE = Pattern.compile("(?!\t)" + HIDDEN);
    private static final Pattern AROUND_A_PATH = Pattern.compile(AT_AN_END);
    private static final Pattern IN_A_NAME = Pattern.compile(AT_AN_END + "|" + HIDDEN);
    private static final Pattern IN_A_WORD = Pattern.compile(AT_AN_END + "|" + HIDDEN + "|" + LOOKALIKE);

    private SettingText() {}

    /** The text without the spaces, line breaks and plain quotes around it. The quotes of a list's parts are not a pair. */
    public static String clean(String text) {
        String stripped = text.strip();
        return QUOTED.matcher(stripped).matches() ? clean(stripped.substring(1, stripped.length() - 1)) : stripped;
    }

    /**
     * As {@link #clean}, for ids and addresses. Throws an {@link IllegalArgumentException} if a character is invisible or only looks
     * like one of ASCII, because the text would name something other than it seems to.
     */
    public static String plain(String text) {
        String remark = remark(text);
        if (!remark.isEmpty()) {
            throw new IllegalArgumentException("'" + shown(text) + "' cannot be used" + remark);
        }
        return clean(text);
    }

    /** As {@link #clean}, in lower case. For text that the caller compares with fixed words. */
    public static String word(String text) {
        return clean(text).toLowerCase(Locale.ROOT);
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
            } else if (Character.isISOControl(c)
                    || Character.getType(c) == Character.FORMAT
                    || (c != ' ' && Character.isSpaceChar(c))) {
                shown.append(String.format("\\u%04X", c));
            } else {
                shown.appendCodePoint(c);
            }
        });
        return shown.toString();
    }

    /** For a value that cannot be read: shows it, and says why. */
    public static IllegalArgumentException refused(String text, String why) {
        return new IllegalArgumentException("'" + shown(text) + "' " + why + remark(text));
    }

    /** The end of a refusal. It names the first character that {@link #plain} refuses, and is empty if the text has none. */
    public static String remark(String text) {
        String odd = first(IN_A_WORD, clean(text));
        return odd == null ? "" : ": it has the character " + odd;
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
        return first(IN_A_NAME, name);
    }

    /** As {@link #strayCharacter}, but looks only at both ends. The name of a folder on the way may have any character. */
    public static @Nullable String strayCharacterAround(String path) {
        return first(AROUND_A_PATH, path);
    }

    /** The first character of a file's line that cannot be seen, or cannot be told from a space; null if there is none. */
    public static @Nullable String hiddenCharacter(String line) {
        return first(IN_A_LINE, line);
    }

    /** A character by its number and its name in Unicode. */
    public static String named(int character) {
        return String.format("U+%04X, %s", character, Character.getName(character));
    }

    private static @Nullable String first(Pattern characters, String text) {
        Matcher found = characters.matcher(text);
        return found.find() ? named(text.codePointAt(found.start())) : null;
    }
}
