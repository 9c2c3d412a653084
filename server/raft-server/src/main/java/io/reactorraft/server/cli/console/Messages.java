package io.reactorraft.server.cli.console;

import io.reactorraft.server.text.SettingText;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Standard error of a command. Messages quote keys, names and answers, whose escape codes must not reach the terminal. */
public final class Messages extends PrintStream {
    public Messages(PrintStream to) {
        super(to, true, StandardCharsets.UTF_8);
    }

    @Override
    public void print(@Nullable String text) {
        super.print(Stream.of(String.valueOf(text).split("\n", -1))
                .map(SettingText::shown)
                .collect(Collectors.joining("\n")));
    }
}
