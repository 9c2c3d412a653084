package io.reactorraft.server.cli.options;

import io.reactorraft.server.text.SavedText;
import io.reactorraft.server.text.SettingText;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * A configuration file: the flags without their dashes, one a line, as YAML. Values are taken as they are written, never
 * as YAML's numbers or dates; a list stands for its parts with commas between.
 *
 * @param path of the file, for messages
 * @param values by the name of the flag
 * @param lines where each stands, counted from 1
 */
public record SettingsFile(Path path, Map<String, String> values, Map<String, Integer> lines) {

    /** Its members may also be lines of {@code id: host:port}. */
    private static final String MEMBERS = "initial-cluster";

    /** Line ends may stand between their parts. */
    private static final Set<String> LISTS = Set.of(MEMBERS, "join");

    /** Far more than all flags together need. */
    private static final int MAX_BYTES = 64 << 10;

    private static final Pattern NO_SEPARATOR = Pattern.compile("[\"']?[\\w-]+[\"']? *(:[^ ]|=|\\uFF1A|\\uFF1D)");
    private static final Pattern BARE_ADDRESS = Pattern.compile("[\\w-]+: +(\\*|\\[[^]]*]):");

    /**
     * Reads and checks the file.
     *
     * @param known the names that may stand in it
     * @throws IllegalArgumentException in one line: the file, the line in it and what is wrong
     */
    public static SettingsFile read(Path path, Set<String> known) {
        SettingsFile file = new SettingsFile(path, new LinkedHashMap<>(), new LinkedHashMap<>());
        String text = SavedText.read(path, MAX_BYTES);
        Node root = file.parse(text);
        if (root == null) {
            return file; // nothing but comments
        }
        if (!(root instanceof MappingNode mapping)) {
            throw file.notYaml(text, root.getStartMark(), "must be lines of name: value");
        }
        for (NodeTuple tuple : mapping.getValue()) {
            file.add(tuple, known);
        }
        return file;
    }

    private @Nullable Node parse(String text) {
        try {
            return new Yaml(new LoaderOptions()).compose(new StringReader(text));
        } catch (MarkedYAMLException notYaml) {
            throw notYaml(text, notYaml.getProblemMark(), "is not YAML: " + notYaml.getProblem());
        } catch (YAMLException notYaml) {
            throw notYaml(text, null, "is not YAML: " + notYaml.getMessage());
        }
    }

    /** The parser often notices a mistyped line only in a later line, so the lines up to its mark are searched for the cause. */
    private IllegalArgumentException notYaml(String text, @Nullable Mark mark, String problem) {
        List<String> read = text.lines()
                .limit(mark == null ? Long.MAX_VALUE : mark.getLine() + 1L)
                .toList();
        for (int at = 0; at < read.size(); at++) {
            String mistake = mistakeIn(read.get(at).replaceFirst("(^| )#.*", ""));
            if (mistake != null) {
                return new IllegalArgumentException(path + ":" + (at + 1) + ": is not YAML: " + mistake);
            }
        }
        return new IllegalArgumentException(path + (mark == null ? "" : ":" + (mark.getLine() + 1)) + ": " + problem);
    }

    private static @Nullable String mistakeIn(String line) {
        String hidden = SettingText.hiddenCharacter(line);
        if (hidden != null) {
            return "it has the character " + hidden;
        }
        if (NO_SEPARATOR.matcher(line).lookingAt()) {
            return "write name: value, with a plain colon and a space after the name";
        }
        return BARE_ADDRESS.matcher(line).lookingAt() ? "put an address that begins with [ or * in quotes" : null;
    }

    private void add(NodeTuple tuple, Set<String> known) {
        if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
            throw wrong(tuple.getKeyNode(), "a name must be plain text");
        }
        String name = key.getValue();
        if (!known.contains(name)) {
            throw wrong(
                    key,
                    "unknown setting '" + SettingText.shown(name) + "'" + SettingText.remark(name)
                            + "; names are those of the flags, without dashes in front");
        }
        if (values.containsKey(name)) {
            throw wrong(key, "'" + name + "' is set twice, first in line " + lines.get(name));
        }
        values.put(name, value(name, tuple.getValueNode()));
        lines.put(name, key.getStartMark().getLine() + 1);
    }

    private String value(String name, Node node) {
        if (node instanceof SequenceNode sequence) {
            List<Node> parts = sequence.getValue();
            return parts.stream().map(part -> value(name, part)).collect(Collectors.joining(","));
        }
        if (node instanceof MappingNode members && name.equals(MEMBERS)) {
            return members.getValue().stream()
                    .map(member -> value(name, member.getKeyNode()) + "=" + value(name, member.getValueNode()))
                    .collect(Collectors.joining(","));
        }
        if (!(node instanceof ScalarNode scalar) || node.getTag().equals(Tag.NULL)) {
            throw wrong(node, "'" + name + "' must have a value, or a list of them");
        }
        String value = scalar.getValue();
        boolean escaped = scalar.getScalarStyle() == DumperOptions.ScalarStyle.DOUBLE_QUOTED && !LISTS.contains(name);
        if (escaped && SettingText.clean(value).chars().anyMatch(Character::isISOControl)) {
            throw wrong(
                    node,
                    "'" + name + "' is '" + SettingText.shown(value)
                            + "', since a backslash in double quotes begins an escape: use single quotes");
        }
        return value;
    }

    private IllegalArgumentException wrong(Node at, String what) {
        return new IllegalArgumentException(path + ":" + (at.getStartMark().getLine() + 1) + ": " + what);
    }
}
