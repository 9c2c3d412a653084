package io.reactorraft.server.cli.keys;

import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Skips {@code --prefix} for a command whose parameter is a prefix anyway. Users of etcd and of {@code delete} write it by habit. */
public final class PrefixFlag implements IParameterPreprocessor {

    /** The first argument is at the top of the stack. Behind {@code --}, every argument is the user's own text. */
    @Override
    public boolean preprocess(
            Stack<String> arguments, CommandSpec command, @Nullable ArgSpec none, Map<String, Object> info) {
        arguments.subList(arguments.lastIndexOf("--") + 1, arguments.size()).remove("--prefix");
        return false;
    }
}
