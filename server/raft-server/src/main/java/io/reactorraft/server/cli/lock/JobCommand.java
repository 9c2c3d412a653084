package io.reactorraft.server.cli.lock;

import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.console.Signals;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.process.CannotRunException;
import io.reactorraft.server.process.Job;
import io.reactorraft.server.process.Signal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/** A command that gets something from the cluster, and then runs the user's command as a job. */
public abstract class JobCommand extends ClientCommand {

    /** Puts {@code --} before the user's command, so that none of its flags is taken for ours. */
    public static String[] withEndOfFlags(String[] arguments) {
        return switch (arguments.length == 0 ? "" : arguments[0]) {
            case "lock" -> withEndOfFlags(arguments, new LockCommand());
            case "register" -> withEndOfFlags(arguments, new RegisterCommand());
            default -> arguments;
        };
    }

    private static String[] withEndOfFlags(String[] arguments, JobCommand ours) {
        CommandSpec declared = CommandSpec.forAnnotatedObject(ours);
        int wordsBefore = declared.positionalParameters().size() - 1;
        int at = 1;
        while (at < arguments.length && !arguments[at].equals("--")) {
            if (arguments[at].matches("(?s)-[^0-9].*")) {
                at += declared.optionsMap().containsKey(arguments[at]) ? 2 : 1; // each of them has a value
            } else if (wordsBefore == 0) {
                List<String> all = new ArrayList<>(List.of(arguments));
                all.add(at, "--");
                return all.toArray(String[]::new);
            } else {
                wordsBefore--;
                at++;
            }
        }
        return arguments;
    }

    /**
     * The lock or registered key under which a job runs.
     *
     * @param held the lock or the key, as messages name it
     * @param variables for the command's environment
     */
    record Acquired(String held, GuardedJob.Trust trust, Map<String, String> variables) {}

    /** Waits for {@code acquire}, runs the command, and returns its exit code. A signal ends the wait, and then nothing is run. */
    final int run(Supplier<Acquired> acquire, List<String> command, Duration least) throws InterruptedException {
        Job.Starter starter = Job.prepare();
        SignalInbox signals = new SignalInbox();
        Signals.pass(signals::post);
        Acquired acquired;
        try {
            acquired = acquire.get();
        } catch (RequestFailedException failed) {
            Signal signal = signals.stopInterrupting();
            if (signal == null) {
                throw failed;
            }
            return signal.exitCode();
        }
        Signal signal = signals.stopInterrupting();
        if (signal != null) {
            return signal.exitCode();
        }
        try (Job job = starter.start(command, acquired.variables())) {
            return new GuardedJob(job, acquired.trust(), acquired.held(), signals, this::tell).await(least);
        } catch (CannotRunException failed) {
            throw new RequestFailedException(failed.exitCode(), String.valueOf(failed.getMessage()));
        }
    }
}
