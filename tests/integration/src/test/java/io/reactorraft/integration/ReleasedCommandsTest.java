package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.cli.CommandLineInterface;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scripts that were written for a release go on working: no command and no flag is gone. */
class ReleasedCommandsTest {

    @ParameterizedTest
    @EnumSource
    void everyCommandTakesItsFlags(Released released) throws IOException {
        List<String> gone = new ArrayList<>();
        for (String line : Files.readAllLines(released.file("commands.txt"))) {
            List<String> words = List.of(line.split(" "));
            List<String> command =
                    words.stream().filter(word -> !word.startsWith("-")).toList();
            String help = help(command);
            words.stream()
                    .filter(word -> word.startsWith("-") && !offers(help, word))
                    .forEach(flag -> gone.add(String.join(" ", command) + " " + flag));
        }
        assertThat(gone).isEmpty();
    }

    @Test
    void aLongerFlagDoesNotCount() {
        assertThat(offers("  --if-match=REVISION", "--if")).isFalse();
    }

    private static boolean offers(String help, String flag) {
        return Pattern.compile("(^|[\\s,\\[])" + Pattern.quote(flag) + "(?![\\w-])")
                .matcher(help)
                .find();
    }

    private static String help(List<String> command) {
        List<String> arguments = new ArrayList<>(command);
        arguments.add("--help");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream said = new PrintStream(out, true, StandardCharsets.UTF_8);
        int code = CommandLineInterface.run(arguments.toArray(String[]::new), Map.of(), said, said);
        String text = out.toString(StandardCharsets.UTF_8);
        assertThat(code).as(text).isZero();
        return text;
    }
}
