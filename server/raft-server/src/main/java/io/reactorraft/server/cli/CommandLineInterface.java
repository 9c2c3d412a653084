package io.reactorraft.server.cli;

import io.reactorraft.RaftVersion;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.Messages;
import io.reactorraft.server.cli.console.OutputLostException;
import io.reactorraft.server.cli.console.Results;
import io.reactorraft.server.cli.console.RootCommand;
import io.reactorraft.server.cli.lock.JobCommand;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.options.LayeredDefaults;
import io.reactorraft.server.cli.options.SettingsFile;
import io.reactorraft.server.cli.serve.ServeOptions;
import io.reactorraft.server.text.SettingText;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/** Runs a command line and answers the exit code. Wrong usage costs one line on standard error, never a stack trace. */
public final class CommandLineInterface {

    /** What Java puts where an argument does not fit the locale: another key than the one that was meant. */
    private static final char UNREADABLE = '\uFFFD';

    private CommandLineInterface() {}

    /** Commands that take the settings of a server. */
    private static final Set<String> SERVERS = Set.of("serve", "check-config");

    /** Commands that ask no member. */
    private static final Set<String> ALONE = Set.of("demo", "restore", "wal", "certs", "completion");

    /** Commands that change nothing: run again, they do no harm. */
    private static final Set<String> READERS = Set.of(
            "get",
            "range",
            "watch",
            "status",
            "leadership",
            "members",
            "sessions",
            "locks",
            "list",
            "inspect",
            "verify",
            "check-config",
            "completion",
            "raft-server");

    /**
     * Runs it to its end; waits as long as the command does.
     *
     * @param out where results go. Where it is a {@link java.io.FileOutputStream}, a write that fails is an exit code
     */
    public static int run(String[] arguments, Map<String, String> environment, OutputStream out, PrintStream err) {
        return checkAndExecute(JobCommand.withEndOfFlags(arguments), environment, out, new Messages(err));
    }

    private static int checkAndExecute(
            String[] arguments, Map<String, String> environment, OutputStream out, PrintStream err) {
        for (String each : arguments) {
            if (each.indexOf(UNREADABLE) >= 0 && !isUtf8()) {
                err.println("raft-server: '" + each
                        + "' cannot be read in this locale: set one of UTF-8, LC_ALL=C.UTF-8 for instance");
                return ExitCode.USAGE;
            }
        }
        Map<String, String> variables;
        try {
            variables = LayeredDefaults.variables(environment);
        } catch (IllegalArgumentException mistyped) {
            err.println("raft-server: the environment variable " + mistyped.getMessage());
            return ExitCode.USAGE;
        }
        return execute(arguments, environment, variables, out, err);
    }

    private static int execute(
            String[] arguments,
            Map<String, String> environment,
            Map<String, String> variables,
            OutputStream out,
            PrintStream err) {
        Results results = new Results(out);
        CommandLine root = root(Subcommands.neededFor(arguments), environment, out, results, err);
        boolean serves = arguments.length > 0 && SERVERS.contains(arguments[0]);
        try {
            SettingsFile file = settingsFile(arguments, variables, serves);
            root.getSubcommands()
                    .forEach((name, each) -> each.setDefaultValueProvider(
                            SERVERS.contains(name)
                                    ? new LayeredDefaults(variables, file)
                                    : LayeredDefaults.beside(variables, name, file)));
        } catch (IllegalArgumentException | TypeConversionException wrong) {
            err.println(
                    "raft-server " + arguments[0] + ": " + (serves ? "--config " : "--profile ") + wrong.getMessage());
            return ExitCode.USAGE;
        }
        root.setParameterExceptionHandler((refused, args) -> {
            err.println(WrongUsage.line(refused, List.of(args)));
            return ExitCode.USAGE;
        });
        root.setExecutionExceptionHandler((failure, command, parsed) -> {
            if (failure.getCause() instanceof OutOfMemoryError full) {
                throw full; // picocli wraps it where the command is a method
            }
            CommandSpec spec = command.getCommandSpec();
            if (failure instanceof OutputLostException lost) {
                return lost(lost, spec, err);
            }
            err.println(spec.qualifiedName() + ": " + ExitCode.line(failure));
            return ExitCode.of(failure);
        });
        root.setExecutionStrategy(parsed -> runCommand(parsed, err));
        try {
            int code = root.execute(arguments);
            results.flush();
            return code;
        } catch (OutputLostException lost) {
            return lost(lost, root.getCommandSpec(), err); // help, or the version
        } catch (OutOfMemoryError full) {
            String why = String.valueOf(full.getMessage()); // threads and direct memory run out with this error, too
            err.println("raft-server: out of memory: " + why
                    + (why.contains("heap")
                            ? "; it has " + (Runtime.getRuntime().maxMemory() >> 20)
                                    + "MiB: start Java with a larger -Xmx"
                            : ""));
            return ExitCode.REFUSED;
        }
    }

    private static int runCommand(ParseResult parsed, PrintStream err) {
        tellOfLineEnds(parsed, err);
        try {
            return new CommandLine.RunLast().execute(parsed);
        } finally {
            for (CommandSpec mixin : parsed.asCommandLineList()
                    .getLast()
                    .getCommandSpec()
                    .mixins()
                    .values()) {
                if (mixin.userObject() instanceof ClientOptions options) {
                    options.closeClients();
                }
            }
        }
    }

    /** All commands; {@code environment} is that of the process, as it is. */
    static CommandLine root(Map<String, String> environment, OutputStream out, Results results, PrintStream err) {
        return root(Subcommands.NAMES, environment, out, results, err);
    }

    private static CommandLine root(
            List<String> names, Map<String, String> environment, OutputStream out, Results results, PrintStream err) {
        PrintStream lines = new PrintStream(out, true, StandardCharsets.UTF_8);
        CommandLine root = new CommandLine(new RootCommand(results, lines, err));
        for (String name : names) {
            root.addSubcommand(Subcommands.create(name, environment));
        }
        root.setExpandAtFiles(false)
                .setOut(new PrintWriter(results, true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        addStandardOptions(root);
        return FlagValues.readBy(root);
    }

    /** Keys and values are taken as they are, so a script that was saved on Windows gets others than it shows. */
    private static void tellOfLineEnds(ParseResult parsed, PrintStream err) {
        for (ParseResult each = parsed; each != null; each = each.subcommand()) {
            for (PositionalParamSpec given : each.matchedPositionals()) {
                Object value = given.getValue();
                String text = String.valueOf(value);
                if (text.endsWith("\r")) {
                    err.println(
                            each.commandSpec().qualifiedName() + ": '" + SettingText.shown(text)
                                    + "' is taken with the carriage return at its end, as lines of scripts from Windows have it");
                }
            }
        }
    }

    /** A change whose answer nobody could read may have been made: that is not the same as a refusal. */
    private static int lost(OutputLostException lost, CommandSpec spec, PrintStream err) {
        if (!lost.isNoFault()) {
            err.println(spec.qualifiedName() + ": " + lost.getMessage());
        }
        return READERS.contains(spec.name()) ? ExitCode.REFUSED : ExitCode.UNKNOWN;
    }

    /** Whether the locale has every character, so that the one above may be what was meant. */
    private static boolean isUtf8() {
        return "UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding"));
    }

    private static void addStandardOptions(CommandLine command) {
        command.getCommandSpec()
                .addMixin("standard", CommandSpec.forAnnotatedObject(new StandardOptions()))
                .version("raft-server " + RaftVersion.text());
        command.getSubcommands().values().forEach(CommandLineInterface::addStandardOptions);
    }

    /** The file must be known before anything is parsed, since it supplies what is not on the command line. */
    private static @Nullable SettingsFile settingsFile(
            String[] arguments, Map<String, String> environment, boolean serves) {
        if (arguments.length == 0 || ALONE.contains(arguments[0])) {
            return null;
        }
        FileOnly found = new FileOnly();
        try {
            if (mayNameAFile(arguments)) {
                FlagValues.readBy(new CommandLine(found))
                        .setUnmatchedArgumentsAllowed(true)
                        .setExpandAtFiles(false)
                        .parseArgs(arguments);
            }
        } catch (ParameterException wrong) {
            return null; // the command line proper is about to refuse it
        }
        Path given = serves ? found.config : found.profile;
        String fromEnvironment = environment.getOrDefault(LayeredDefaults.variable(serves ? "config" : "profile"), "");
        boolean isSet = !SettingText.clean(fromEnvironment).isEmpty();
        Path path = given == null && isSet ? FlagValues.path(fromEnvironment) : given;
        if (path == null) {
            return null;
        }
        CommandSpec schema = CommandSpec.forAnnotatedObject(serves ? new ServeOptions() : new ClientOptions());
        return SettingsFile.read(path, LayeredDefaults.names(schema));
    }

    private static boolean mayNameAFile(String[] arguments) {
        for (String each : arguments) {
            if (each.startsWith("--config") || each.startsWith("--profile")) {
                return true;
            }
        }
        return false;
    }

    /** The options that every command has. */
    static final class StandardOptions {
        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                description = "Shows this text.")
        boolean help;

        @Option(names = "--version", versionHelp = true, description = "Shows the version and the commit.")
        boolean version;
    }

    /** Parses only the flags that name the settings file and the profile, and ignores all other flags. */
    @Command
    private static final class FileOnly {
        @Option(names = "--config")
        @Nullable
        Path config;

        @Option(names = "--profile")
        @Nullable
        Path profile;
    }
}
