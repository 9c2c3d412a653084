package io.reactorraft.server.cli.console;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** A command below {@code raft-server}, which prints to the streams of that one. */
public abstract class Subcommand {

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it
    public RootCommand root;

    @Spec
    public CommandSpec spec = CommandSpec.create();

    /** To be thrown where the command line is wrong. */
    public final ParameterException wrongUsage(@Nullable String why) {
        return new ParameterException(spec.commandLine(), String.valueOf(why));
    }

    /** What the settings give; where they are refused, the command line is wrong. */
    public final <T> T accepted(Supplier<T> settings) {
        try {
            return settings.get();
        } catch (IllegalArgumentException wrong) {
            throw wrongUsage(wrong.getMessage());
        }
    }
}
