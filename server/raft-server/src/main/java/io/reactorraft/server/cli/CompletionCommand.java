package io.reactorraft.server.cli;

import io.reactorraft.server.cli.console.Subcommand;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** {@code completion}: has a shell complete commands and flags. */
@Command(
        name = "completion",
        description = "Prints a script with which bash and zsh complete the commands and flags of raft-server.",
        footer = {"", "source <(raft-server completion)"})
final class CompletionCommand extends Subcommand implements Runnable {

    @Override
    public void run() {
        root.out.print(AutoComplete.bash("raft-server", spec.root().commandLine()));
    }
}
