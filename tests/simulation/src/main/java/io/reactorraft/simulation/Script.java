package io.reactorraft.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A data-driven file: directives that share one environment.
 *
 * <p>{@code #} begins a comment; a trailing backslash continues a directive. Lines of input follow, up to {@code ----};
 * what is expected ends at the first blank line, or, where a second {@code ----} follows at once, at two of them.
 *
 * @param name where it was read from, as failures name it
 */
record Script(String name, List<Directive> directives) {

    /** Ends the input, and opens and closes what is expected. */
    static final String SEPARATOR = "----";

    private static final String LINE = "[^\\n]*+\\n";
    private static final String RULE = "[ \\t]*----[ \\t]*\\n";
    private static final String BLANK = "[ \\t]*+\\n";

    /** One directive, with the comments and blank lines before it. At the end of a file, and in a malformed one, the later groups are absent. */
    private static final Pattern BLOCK = Pattern.compile(String.join(
            "",
            "\\G(?:" + BLANK + "|[ \\t]*#" + LINE + ")*+",
            "(?:(?<head>(?:[^\\n]*\\\\\\n)*+" + LINE + ")",
            "(?<input>(?:(?!" + RULE + ")" + LINE + ")*+)",
            "(?:" + RULE + "(?:" + RULE + "(?<long>(?:(?!" + RULE + RULE + ")" + LINE + ")*+)" + RULE + RULE,
            "|(?<short>(?:(?!" + BLANK + ")" + LINE + ")*+)))?)?"));

    Script {
        directives = List.copyOf(directives);
    }

    /** The script in this text. */
    static Script parse(String name, String text) throws ScriptFormatException {
        String whole = text.lines().map(line -> line + "\n").collect(Collectors.joining());
        List<Directive> directives = new ArrayList<>();
        Matcher block = BLOCK.matcher(whole);
        int line = 1;
        while (block.find() && block.group("head") != null) {
            int headLine = line
                    + (int) whole.substring(block.start(), block.start("head"))
                            .lines()
                            .count();
            try {
                directives.add(directive(block, headLine));
            } catch (ScriptFormatException malformed) {
                throw new ScriptFormatException(name + ":" + headLine + ": " + malformed.getMessage());
            }
            line += (int) block.group().lines().count();
        }
        if (directives.isEmpty()) {
            throw new ScriptFormatException(name + ": no directive found");
        }
        return new Script(name, directives);
    }

    private static Directive directive(Matcher block, int line) throws ScriptFormatException {
        String expected = block.group(block.group("long") == null ? "short" : "long");
        if (expected == null) {
            throw new ScriptFormatException("no " + SEPARATOR + " after this directive");
        }
        String head = block.group("head").replaceAll("\\s*\\\\\\n\\s*", " ").strip();
        DirectiveLine.Parsed parsed = DirectiveLine.parse(head);
        return new Directive(
                line,
                head,
                parsed.command(),
                parsed.arguments(),
                block.group("input").strip(),
                expected.lines().toList());
    }
}
