package io.reactorraft.benchmarks;

import io.reactorraft.benchmarks.compare.CompareCommand;
import io.reactorraft.benchmarks.compare.DiskCommand;
import io.reactorraft.benchmarks.compare.GroupsCommand;
import io.reactorraft.benchmarks.compare.JoinCommand;
import io.reactorraft.benchmarks.compare.ShardsCommand;
import io.reactorraft.benchmarks.compare.SnapshotCommand;
import io.reactorraft.benchmarks.database.DatabaseCommand;
import io.reactorraft.benchmarks.database.ReadersCommand;
import io.reactorraft.benchmarks.database.SlowTransactionsCommand;
import io.reactorraft.benchmarks.database.TablesCommand;
import io.reactorraft.benchmarks.load.BenchmarkException;
import java.io.PrintStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Measures clusters, failovers and single steps; {@code --help} tells how. Exits with 0 where there is a result, 1 where
 * there is none, 2 where it was asked wrongly. No number makes it fail.
 */
@Command(
        name = "benchmarks",
        mixinStandardHelpOptions = true,
        versionProvider = BenchmarksMain.Version.class,
        description = {"Measures Reactor Raft, and other systems by the same method.", ""})
public final class BenchmarksMain {

    private BenchmarksMain() {}

    public static void main(String[] args) {
        System.exit(commandLine(System.out, System.err).execute(args));
    }

    /** The whole command line, results and progress going where the caller wants them. */
    static CommandLine commandLine(PrintStream out, PrintStream progress) {
        CommandLine line = new CommandLine(new BenchmarksMain());
        line.addSubcommand(new CompareCommand(out, progress));
        line.addSubcommand(new ClusterCommand(out, progress));
        line.addSubcommand(new FailoverCommand(out));
        line.addSubcommand(new JmhCommand());
        line.addSubcommand(new LogCommand(out));
        line.addSubcommand(new IdleCommand(out));
        line.addSubcommand(new GroupsCommand(out, progress));
        line.addSubcommand(new DiskCommand(out));
        line.addSubcommand(new JoinCommand(out));
        line.addSubcommand(new ShardsCommand(out, progress));
        line.addSubcommand(new SnapshotCommand(out));
        line.addSubcommand(new WatchersCommand(out));
        line.addSubcommand(new CoordinationCommand(out));
        line.addSubcommand(new InterfacesCommand(out, progress));
        line.addSubcommand(new DatabaseCommand(out));
        line.addSubcommand(new TablesCommand(out));
        line.addSubcommand(new SlowTransactionsCommand(out));
        line.addSubcommand(new ReadersCommand(out));
        line.addSubcommand(new NodeCommand());
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setExecutionExceptionHandler((failure, command, parsed) -> {
            if (failure instanceof BenchmarkException) {
                progress.println("benchmarks: " + failure.getMessage());
                return 1;
            }
            throw failure;
        });
        return line;
    }

    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = BenchmarksMain.class.getPackage().getImplementationVersion();
            return new String[] {"benchmarks " + (version == null ? "(unpackaged)" : version)};
        }
    }
}
