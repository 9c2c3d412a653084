package io.reactorraft.server.cli.options;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.PicocliException;

/**
 * Reads a variable's value or a line of the settings file as the first release did: it kept blanks and line ends around
 * it, replaced {@code ${NAME}}, and made one dollar sign of two. Data directories may still bear such names.
 */
public final class FormerText {

    private static final String OPTION = "--value";
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^${}]+}");

    /** Blanks, line ends, invisible characters, and plain and typographic quotes. */
    private static final String AROUND = "[\\p{Z}\\p{Cc}\\p{Cf}\"'`\\u00AB\\u00BB\\u2018-\\u201F\\u2032\\u2033]*";

    private FormerText() {}

    /** The forms that it may have used. */
    public static Set<String> of(String typed) {
        Set<String> forms = new LinkedHashSet<>();
        forms.add(typed);
        String filled = typed.contains("$") ? filled(typed) : null;
        if (filled != null) {
            forms.add(filled);
        }
        return forms;
    }

    /** Whether a stored name is {@code name} with nothing but the characters around it that were typed or pasted by accident. */
    public static boolean surrounds(String stored, String name) {
        return stored.matches(AROUND + Pattern.quote(name) + AROUND);
    }

    /** The text with the value of each variable that is set in place of its {@code ${NAME}}. */
    static String withVariables(String typed) {
        return VARIABLE.matcher(typed).replaceAll(each -> {
            String value = filled(each.group());
            return Matcher.quoteReplacement(value == null ? each.group() : value);
        });
    }

    private static @Nullable String filled(String typed) {
        CommandSpec serve = CommandSpec.create()
                .name("serve")
                .addOption(OptionSpec.builder(OPTION)
                        .type(String.class)
                        .defaultValue(typed)
                        .build());
        new CommandLine(CommandSpec.create().name("raft-server")).addSubcommand("serve", serve);
        try {
            return Objects.requireNonNull(serve.findOption(OPTION)).defaultValue();
        } catch (PicocliException circular) {
            return null; // that version did not start with it
        }
    }
}
