package io.reactorraft.simulation;

import io.reactorraft.testkit.FaultMode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code trace}: see {@link io.reactorraft.core.StepTrace}. The core is compiled anew, with a patch that tells its
 * steps.
 *
 * <p>{@code --seed} traces a random simulation of cores instead of a script. The specification that checks a trace is
 * {@code Traceetcdraft.tla}, in the directory {@code etcd-raft/scenarios/snapshot/spec} of
 * <a href="https://github.com/specula-org/specula-case-studies">Specula</a>. TLC reads the file that the
 * variable {@code JSON} names, and accepts only steps that etcd's Raft may take with the same term, vote, log, commit
 * index, progress and messages. TLC prints {@code No error has been found} if it accepts the trace, and
 * {@code TraceMatched is violated} if it rejects the trace.
 */
@Command(
        name = "trace",
        description = "Prints each step of the core as an event, a line of JSON each, in the form of etcd's traces.",
        mixinStandardHelpOptions = true)
final class TraceCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(arity = "0..1", paramLabel = "SCRIPT", description = "an interaction script, or ZIP!ENTRY")
    private @Nullable String script;

    @Option(names = "--seed", description = "in place of a script: a random run of the layer 'cores'")
    private @Nullable Long seed;

    @Option(names = "--mode", description = "of the random run; unless given, ${DEFAULT-VALUE}")
    private FaultMode mode = FaultMode.UNIFORM;

    @Option(names = "--sources", paramLabel = "DIR", description = "unless given, ${DEFAULT-VALUE}")
    private Path sources = Path.of("reactor-raft/src/main/java");

    @Option(names = "--patch", paramLabel = "FILE", description = "unless given, ${DEFAULT-VALUE}")
    private Path patch = Path.of("tests/simulation/trace/steps.patch");

    @Override
    public Integer call() {
        if ((script == null) == (seed == null)) {
            throw new ParameterException(spec.commandLine(), "name either a script or a --seed");
        }
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        try {
            ScriptFile file = script == null ? null : scriptFile(script);
            CoreSources traced = CoreSources.read(sources).with(SeededBug.read(patch));
            BrokenCore core =
                    new BrokenCore(CoreCompiler.compile(file == null ? traced : ReferenceCore.of(traced)), null);
            Optional<String> failure = file != null
                    ? core.traceScript(file, out::println)
                    : core.traceSeed(mode, seed == null ? 0 : seed, out::println);
            failure.ifPresent(what -> err.println("trace: " + what));
            return failure.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        } catch (IOException | BugException unusable) {
            err.println("trace: " + unusable.getMessage());
            return ExitCode.USAGE;
        }
    }

    private static ScriptFile scriptFile(String path) throws IOException {
        List<ScriptFile> found = new ArrayList<>();
        ScriptFiles.forEach(path, found::add);
        if (found.size() != 1) {
            throw new IOException(path + " has " + found.size() + " scripts: name one");
        }
        return found.get(0);
    }
}
