package io.reactorraft.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The code blocks of the tutorial, and the file that it says to copy. Each can be taken once, so a test can tell whether it has left one out. */
final class Page {
    static final Path ROOT = Path.of("../../..");

    private static final Path PAGE = ROOT.resolve("server/docs/embedding/tutorial.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)(.*?)```(\\w+)\\n(.*?)```");
    private static final Pattern HEADING = Pattern.compile("(?m)^## (.*)");
    private static final Pattern COPY = Pattern.compile("Copy \\[[^]]+]\\(([^)]+)\\) to `([^`]+)`");
    private static final Pattern FILE = Pattern.compile("(?:[Ss]ave|Change)\\s+(?:this\\s+)?`([^`]+)`");

    private final List<Block> left = new ArrayList<>();

    /** {@code file} is empty unless the text before the block says to save or to change one. */
    record Block(String section, String language, String file, String text) {}

    /** A command, and what the page shows as its output. An ellipsis stands for any text. */
    record Command(String line, String output) {
        Pattern expected() {
            return Pattern.compile(
                    Stream.of(output.split("…", -1)).map(Pattern::quote).collect(Collectors.joining(".*", "", "\\s*")),
                    Pattern.DOTALL);
        }
    }

    Page() throws IOException {
        Matcher block = BLOCK.matcher(Files.readString(PAGE));
        String section = "";
        while (block.find()) {
            Matcher copy = COPY.matcher(block.group(1));
            if (copy.find()) { // It follows the last block of its section.
                left.add(new Block(
                        section, "html", copy.group(2), Files.readString(PAGE.resolveSibling(copy.group(1)))));
            }
            section = last(HEADING, block.group(1), section);
            left.add(new Block(section, block.group(2), last(FILE, block.group(1), ""), block.group(3)));
        }
    }

    private static String last(Pattern pattern, String text, String otherwise) {
        return pattern.matcher(text).results().map(each -> each.group(1)).reduce(otherwise, (earlier, later) -> later);
    }

    List<Block> left() {
        return List.copyOf(left);
    }

    /** The blocks that a section saves as files, or applies to files. */
    List<Block> takeFiles(String section) {
        List<Block> files = left.stream()
                .filter(each -> each.section.equals(section) && !each.file.isEmpty())
                .toList();
        assertThat(files).as("the files of '%s'", section).isNotEmpty();
        left.removeAll(files);
        return files;
    }

    String take(String section, String language) {
        Block block = left.stream()
                .filter(each -> each.section.equals(section) && each.language.equals(language))
                .findFirst()
                .orElseThrow(() -> new AssertionError("'" + section + "' has no block of " + language));
        left.remove(block);
        return block.text;
    }

    List<Command> takeCommands(String section) {
        return Stream.of(take(section, "console").split("(?m)^\\$ ", -1))
                .skip(1)
                .map(each -> each.split("\n", 2))
                .map(parts -> new Command(parts[0], parts[1].strip()))
                .toList();
    }
}
