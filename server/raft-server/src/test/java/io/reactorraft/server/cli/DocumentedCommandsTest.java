package io.reactorraft.server.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.cli.console.Results;
import io.reactorraft.server.cli.options.LayeredDefaults;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Every command, flag and variable that a page names exists. */
class DocumentedCommandsTest {

    private static final Path ROOT = Path.of("../..");
    private static final Pattern CODE = Pattern.compile("(?s)```\\w*\\n(.*?)```|`([^`\\n]+)`");
    private static final Pattern COMMAND =
            Pattern.compile("raft-server(?:\\.jar)? ([a-z][a-z-]*(?![\\w/-])(?: [^&|;)#\\n]*)?)");
    private static final Pattern VARIABLE = Pattern.compile("RAFT_[A-Z_]+");

    /** Flags of Java that the pages mention. */
    private static final Pattern OF_JAVA = Pattern.compile("--(sun-misc|add-|enable-native).*");

    private final CommandLine root = root();

    private static CommandLine root() {
        Results nowhere = new Results(OutputStream.nullOutputStream());
        return CommandLineInterface.root(Map.of(), nowhere, nowhere, nowhere);
    }

    /** What the pages for users show as code. */
    private static List<String> code() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
        try (Stream<Path> files = Files.walk(ROOT.resolve("server/docs"))) {
            files.filter(each -> each.toString().endsWith(".md"))
                    .filter(each -> !each.startsWith(ROOT.resolve("server/docs/internals")))
                    .filter(each -> !each.endsWith("changelog.md")) // it names what is gone
                    .forEach(pages::add);
        }
        List<String> code = new ArrayList<>();
        for (Path page : pages) {
            CODE.matcher(Files.readString(page)).results().forEach(found -> {
                String text = found.group(1) == null ? found.group(2) : found.group(1);
                code.add(text.replaceAll("\\\\\\n\\s*", " "));
            });
        }
        return code;
    }

    @Test
    void everyCommandExistsWithItsFlags() throws IOException {
        int commands = 0;
        for (String code : code()) {
            for (String command : COMMAND.matcher(code)
                    .results()
                    .map(found -> found.group(1).strip())
                    .toList()) {
                check(command);
                commands++;
            }
        }
        assertThat(commands).isGreaterThan(60);
    }

    private void check(String command) {
        List<String> words = List.of(command.split("\\s+"));
        CommandLine found = root;
        for (String word : words) {
            CommandLine next = found.getSubcommands().get(word);
            if (next == null) {
                break;
            }
            found = next;
        }
        assertThat(found).as("raft-server " + command).isNotSameAs(root);
        for (String word : words) {
            if (word.equals("--")) {
                return;
            }
            if (word.startsWith("-")) {
                assertThat(found.getCommandSpec().optionsMap())
                        .as("raft-server " + command)
                        .containsKey(word.replaceFirst("=.*", ""));
            }
        }
    }

    @Test
    void everyFlagAndVariableExists() throws IOException {
        Set<String> flags = new TreeSet<>();
        addFlags(root, flags);
        Set<String> variables = new TreeSet<>(Set.of("RAFT_", "RAFT_FENCING_TOKEN", "RAFT_LOCK_JOBS"));
        flags.forEach(flag -> variables.add(LayeredDefaults.variable(flag.replaceFirst("^--?", ""))));
        for (String code : code()) {
            if (code.startsWith("--")
                    && code.length() > 2
                    && !OF_JAVA.matcher(code).matches()) {
                assertThat(flags).contains(code.replaceFirst("[= ].*", ""));
            }
            VARIABLE.matcher(code)
                    .results()
                    .forEach(found -> assertThat(variables).contains(found.group()));
        }
    }

    private static void addFlags(CommandLine command, Set<String> flags) {
        flags.addAll(command.getCommandSpec().optionsMap().keySet());
        command.getSubcommands().values().forEach(each -> addFlags(requireNonNull(each), flags));
    }
}
