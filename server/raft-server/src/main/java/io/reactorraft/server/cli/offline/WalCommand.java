package io.reactorraft.server.cli.offline;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.Subcommand;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.wal.LogInspection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code wal}: looks into the log of a node that is stopped. {@code inspect} shows all there is, {@code verify} says in a line whether
 * a node would start with it. Both name file and offset where it would not, on standard error, and exit with 1.
 */
@Command(name = "wal", description = "Looks into the log of a node that is stopped; changes nothing.")
public final class WalCommand extends Subcommand implements Runnable {

    static final class LogOptions {
        @Option(names = "--data-dir", paramLabel = "DIR", required = true, description = "The node's data directory.")
        private Path dataDir = Path.of("");

        @Option(
                names = {"-o", "--output"},
                paramLabel = "FORMAT",
                converter = FlagValues.Word.class,
                defaultValue = "table",
                description = "table or json. Default: ${DEFAULT-VALUE}.")
        private String output = "table";

        @Spec(Spec.Target.MIXEE)
        private CommandSpec command = CommandSpec.create();
    }

    @Override
    public void run() {
        throw wrongUsage("say what to do: inspect or verify");
    }

    @Command(name = "inspect", description = "Shows every segment and every group.")
    int inspect(@Mixin LogOptions options) throws IOException {
        return show(options, WalReport::json, WalReport::table);
    }

    @Command(name = "verify", description = "Says whether a node would start with this log.")
    int verify(@Mixin LogOptions options) throws IOException {
        return show(options, WalReport::verdict, WalReport::line);
    }

    private int show(
            LogOptions options,
            Function<LogInspection, ObjectNode> forPrograms,
            Function<LogInspection, String> forPeople)
            throws IOException {
        String format = options.output.toLowerCase(Locale.ROOT);
        if (!format.equals("table") && !format.equals("json")) {
            throw new ParameterException(
                    options.command.commandLine(), "-o " + options.output + " is neither table nor json");
        }
        LogInspection found = LogInspection.of(options.dataDir);
        if (format.equals("json")) {
            root.out.println(forPrograms.apply(found));
        } else {
            root.out.print(forPeople.apply(found));
        }
        if (found.damage() != null) {
            root.err.println(options.command.qualifiedName() + ": " + found.damage());
            return ExitCode.REFUSED;
        }
        return ExitCode.DONE;
    }
}
