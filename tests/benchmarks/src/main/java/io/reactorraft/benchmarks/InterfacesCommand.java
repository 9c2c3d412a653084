package io.reactorraft.benchmarks;

import io.reactorraft.benchmarks.processes.RunDirectory;
import io.reactorraft.benchmarks.processes.RunScope;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Times each feature through each interface, so that the largest gaps show. */
@Command(
        name = "interfaces",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        sortOptions = false,
        description = "Times each feature through each interface, without and with TLS, one call at a time.")
final class InterfacesCommand implements Callable<Integer> {
    @Option(names = "--server-jar", paramLabel = "JAR", description = "The server to measure.")
    private Path jar = Path.of("server/raft-server/target/raft-server.jar");

    @Option(names = "--example-jar", paramLabel = "JAR", description = "Also measures this flags-and-quotas.jar.")
    private @Nullable Path example;

    @Option(names = "--warm", description = "Seconds of warm-up for each cell, except those of the command line.")
    private double warm = 1;

    @Option(names = "--seconds", description = "Seconds that count for each cell. A cell makes at least 3 calls.")
    private double seconds = 0.5;

    @Option(names = "--dir", description = "Where the data goes for the time of the run.")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"), "reactor-raft-benchmarks");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final PrintStream out;
    private final PrintStream progress;

    InterfacesCommand(PrintStream out, PrintStream progress) {
        this.out = out;
        this.progress = progress;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(warm >= 0 && warm <= 60, "--warm must be 0 to 60 seconds, got " + warm);
        require(seconds >= 0 && seconds <= 60, "--seconds must be 0 to 60, got " + seconds);
        require(example == null || Files.isReadable(example), "--example-jar " + example + " is not there");
        require(Files.isReadable(jar), "--server-jar " + jar + " is not there: build it, or name another one");
        InterfaceTable table = new InterfaceTable(warm, seconds, progress);
        try (RunScope scope = new RunScope()) {
            RunDirectory run = RunDirectory.create(dir, false);
            scope.atEnd(run::end);
            ServerInterfaces servers = new ServerInterfaces(jar, run.path());
            Path certificates = servers.createCertificates();
            servers.measure(table, null);
            servers.measure(table, certificates);
            EmbeddedInterface.measure(table, run.path(), certificates);
            if (example != null) {
                StarterInterface.measure(table, example, run.path());
            }
        }
        table.print(out);
        return 0;
    }

    private void require(boolean valid, String rule) {
        if (!valid) {
            throw new ParameterException(spec.commandLine(), rule);
        }
    }
}
