package io.reactorraft.server;

import io.reactorraft.server.cli.CommandLineInterface;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** The main class of the server's jar. */
public final class RaftServer {

    private RaftServer() {}

    public static void main(String[] arguments) {
        // Keys are UTF-8 whatever the locale is, which is none where cron runs a script.
        PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
        // Otherwise picocli searches for Groovy, and loads types that no flag has. Durations have a converter of ours.
        System.setProperty("picocli.disable.closures", "true");
        System.setProperty("picocli.converters.excludes", "java.(sql|time).*");
        System.exit(
                CommandLineInterface.run(arguments, System.getenv(), new FileOutputStream(FileDescriptor.out), err));
    }
}
