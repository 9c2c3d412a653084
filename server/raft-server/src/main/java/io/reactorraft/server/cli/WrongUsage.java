package io.reactorraft.server.cli;

import io.reactorraft.server.cli.options.LayeredDefaults;
import io.reactorraft.server.text.SettingText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Builds the message for an invalid command line: one line that says what is wrong, where it came from, and what to
 * write.
 */
final class WrongUsage {

    /** What other stores and the shell call our commands. */
    private static final Map<String, String> KNOWN_ELSEWHERE = Map.of(
            "del", "delete",
            "rm", "delete",
            "set", "put",
            "ls", "range",
            "list", "range",
            "keys", "range",
            "export", "range -o json for the keys, or backup for the whole store",
            "txn", "transaction",
            "start", "serve");

    private WrongUsage() {}

    static String line(ParameterException refused, List<String> arguments) {
        CommandSpec spec = refused.getCommandLine().getCommandSpec();
        String source = refused.getArgSpec() instanceof OptionSpec option
                        && spec.defaultValueProvider() instanceof LayeredDefaults defaults
                ? defaults.source(option)
                : "";
        String message = String.valueOf(refused.getMessage()).replace("\r", "\\r");
        String command = spec.qualifiedName();
        return command + ": " + message.replaceAll("\\s+", " ") + (source.isEmpty() ? "" : " (from " + source + ")")
                + hint(refused, spec, arguments) + "; see " + command + " --help";
    }

    /** The flag of the same letters; empty where there is none. */
    private static String meant(CommandSpec spec, String typed) {
        String letters = letters(typed.replaceFirst("=.*", ""));
        return spec.optionsMap().keySet().stream()
                .filter(name -> name.startsWith("--") && letters(name).equals(letters))
                .findFirst()
                .orElse("");
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
    }

    private static String hint(ParameterException refused, CommandSpec spec, List<String> arguments) {
        String odd = refused instanceof UnmatchedArgumentException unmatched
                        && !unmatched.getUnmatched().isEmpty()
                ? unmatched.getUnmatched().get(0)
                : "";
        String plain = SettingText.clean(odd);
        String meant = plain.startsWith("-") ? meant(spec, plain) : "";
        if (!meant.isEmpty()) {
            return plain.equals(odd)
                    ? ": write " + meant
                    : ": it has a character that only looks right, or is not seen; write " + meant;
        }
        if (!SettingText.remark(odd).isEmpty()) {
            return SettingText.remark(odd);
        }
        if (spec.parent() == null && KNOWN_ELSEWHERE.containsKey(plain)) {
            return ": write " + KNOWN_ELSEWHERE.get(plain);
        }
        if (spec.name().equals("get") && arguments.contains("--prefix")) {
            return ": write 'raft-server range PREFIX' for the keys under a prefix";
        }
        int at = arguments.indexOf(odd);
        if (at > 0 && !odd.isEmpty() && (arguments.get(at - 1).endsWith(",") || odd.startsWith(","))) {
            return ": a list has no blanks between its parts, or stands in quotes";
        }
        boolean unread = refused instanceof UnmatchedArgumentException || refused instanceof MissingParameterException;
        boolean likeAFlag = arguments.stream()
                .anyMatch(each -> each.startsWith("-") && !spec.optionsMap().containsKey(each.replaceFirst("=.*", "")));
        if (unread && likeAFlag && lacksAParameter(spec)) {
            return ": put -- before a key or value that begins with a dash, as in '" + spec.qualifiedName() + " -- "
                    + spec.positionalParameters().stream()
                            .map(PositionalParamSpec::paramLabel)
                            .collect(Collectors.joining(" "))
                    + "'";
        }
        return "";
    }

    /** Only then may what looks like a flag be meant as a key or a value. A file can stand for the value, and a prefix for the key. */
    private static boolean lacksAParameter(CommandSpec spec) {
        boolean needsAll = Stream.of("--file", "--prefix")
                .map(spec::findOption)
                .anyMatch(flag -> flag != null && flag.originalStringValues().isEmpty());
        return spec.positionalParameters().stream()
                .anyMatch(each -> each.originalStringValues().isEmpty() && (needsAll || each.required()));
    }
}
