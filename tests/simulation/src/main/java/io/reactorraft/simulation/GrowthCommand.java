package io.reactorraft.simulation;

import io.reactorraft.simulation.deployment.Growth;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code growth}: instances that stay must not grow with the number of those that have come and gone. */
@Command(
        name = "growth",
        description =
                "Replaces instances of a group that looks after itself, and compares the size of those that stay.",
        mixinStandardHelpOptions = true)
final class GrowthCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--instances", paramLabel = "N", description = "to replace; unless given, ${DEFAULT-VALUE}")
    private int instances = 500;

    @Option(names = "--seed", description = "unless given, ${DEFAULT-VALUE}")
    private long seed = 1;

    @Override
    public Integer call() {
        if (instances <= Growth.FIRST) {
            throw new ParameterException(
                    spec.commandLine(), "--instances is more than " + Growth.FIRST + ", got " + instances);
        }
        PrintWriter out = spec.commandLine().getOut();
        String violation = Growth.run(seed, instances, out::println);
        out.println(violation == null ? "nothing grows" : violation);
        return violation == null ? ExitCode.OK : ExitCode.SOFTWARE;
    }
}
