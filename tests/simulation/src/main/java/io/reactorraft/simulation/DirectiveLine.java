package io.reactorraft.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the line of a directive: {@code cmd arg key=value key=(value, value)}. */
final class DirectiveLine {

    /** Matches everywhere, at worst with an empty key or an open list. */
    private static final Pattern WORD =
            Pattern.compile("\\G\\s*(?<key>[^\\s=]*)(?:=(?:\\((?<list>[^)]*)(?<end>\\)?)|(?<value>\\S*)))?");

    private DirectiveLine() {}

    /** The command and its arguments. */
    record Parsed(String command, List<Argument> arguments) {}

    /** The command has the form of an argument without a value. */
    static Parsed parse(String text) throws ScriptFormatException {
        String line = text.strip();
        List<Argument> words = new ArrayList<>();
        Matcher word = WORD.matcher(line);
        while (word.find() && (words.isEmpty() || word.start() < line.length())) {
            for (Map.Entry<String, String> part :
                    List.of(Map.entry("key", "a key"), Map.entry("end", "a closing parenthesis"))) {
                if ("".equals(word.group(part.getKey()))) {
                    throw new ScriptFormatException("column " + (word.start(part.getKey()) + 1) + " should have "
                            + part.getValue() + ": " + line);
                }
            }
            String list = word.group("list");
            Stream<String> values =
                    list == null ? Stream.ofNullable(word.group("value")) : Stream.of(list.split(",", -1));
            words.add(new Argument(word.group("key"), values.map(String::strip).toList()));
        }
        return new Parsed(words.get(0).key(), words.subList(1, words.size()));
    }
}
