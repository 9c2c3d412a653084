package io.reactorraft.server.cli.options;

import io.reactorraft.server.text.SettingText;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts lines of settings, as people write them, into YAML. A line {@code name: value} may have an equals sign or a
 * full-width colon, no blank behind it, quotes around the name, or a value that begins like something else in YAML:
 * {@code *:8001}, {@code [::1]:8001}.
 */
public final class SettingLines {

    private static final Pattern LINE =
            Pattern.compile("([\"'\u2018-\u201F]?[\\w-]+[\"'\u2018-\u201F]?) *([:=\uFF1A\uFF1D])( *)(.*)");

    private static final Pattern ADDRESS =
            Pattern.compile("((?:\\*|\\[[0-9A-Fa-f:.%]+]):[0-9]+(?: *, *[^\\s#,'\"]+)*)( *(?:#.*)?)");

    private SettingLines() {}

    /** The text as YAML, with as many lines. */
    static String yaml(String text, Set<String> known) {
        return text.replaceAll("\r\n?|[\u0085\u2028\u2029]", "\n")
                .replace("\u200B", "")
                .replaceAll("\\p{Zs}", " ")
                .replaceAll("(?m)^\t+", "  ")
                .lines()
                .map(line -> line(line, known))
                .collect(Collectors.joining("\n"));
    }

    private static String line(String line, Set<String> known) {
        Matcher setting = LINE.matcher(line);
        String name = setting.matches() ? known(setting.group(1), known) : null;
        if (name == null) {
            return line;
        }
        String value = setting.group(4);
        Matcher address = ADDRESS.matcher(value);
        return name + ": " + (address.matches() ? "'" + address.group(1) + "'" + address.group(2) : value);
    }

    /** The setting of this name in whatever spelling, {@code httpListen} or {@code RAFT_HTTP_LISTEN}; null where there is none. */
    static @Nullable String known(String typed, Set<String> known) {
        String letters = letters(SettingText.plain(typed));
        return known.stream()
                .filter(name -> letters.equals(letters(name)) || letters.equals("raft" + letters(name)))
                .findFirst()
                .orElse(null);
    }

    public static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
    }
}
