package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Scripts that were written for a release go on working: no command and no flag is gone. */
class ReleasedCommandsTest {

    @ParameterizedTest
    @MethodSource("io.reactorraft.integration.Released#all")
    @Tag("slow")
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
        return InThisJvm.run(arguments);
    }
}
