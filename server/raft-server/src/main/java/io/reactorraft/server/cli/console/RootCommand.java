package io.reactorraft.server.cli.console;

import java.io.PrintStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code raft-server} alone: tells what there is. The commands below it print to its streams. */
@Command(
        name = "raft-server",
        description = "A replicated key-value store over HTTP, on Raft.",
        footer = {"", "raft-server COMMAND --help tells more. To look around: raft-server demo"})
public final class RootCommand implements Runnable {

    public final Results out;

    /** What members that run here say of themselves: they live on if nobody reads it. */
    public final PrintStream lines;

    public final PrintStream err;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    public RootCommand(Results out, PrintStream lines, PrintStream err) {
        this.out = out;
        this.lines = lines;
        this.err = err;
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "say what to do: serve, demo or wal; certs or check-config; or put, get, delete, range, watch,"
                        + " transaction, import, compact, register, lock,"
                        + " locks, sessions, status, leadership, settings, members, member, transfer, snapshot, backup, restore");
    }
}
