package io.reactorraft.server.cli.lock;

import io.reactorraft.server.api.LockNames;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.console.Signals;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.process.CannotRunException;
import io.reactorraft.server.process.Job;
import io.reactorraft.server.process.Signal;
import io.reactorraft.server.text.SettingText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lock}: runs a command while this process has a lock. */
@Command(
        name = "lock",
        sortOptions = false,
        description = "Waits for a lock, runs a command under it, and exits as the command did.",
        footer = {
            "",
            "The command finds the fencing token of its lock in RAFT_FENCING_TOKEN. The lock is kept until all processes"
                    + " of the command have ended. They are ended if the lock is lost.",
            "Exit: 5 the lock was not acquired; 6 it was lost; 125 the cluster refused; 126, 127 the command cannot be"
                    + " run.",
            "Example: raft-server lock nightly-backup --hold-at-least=5m -- ./backup.sh"
        })
public final class LockCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The command. All words after its first are its own.")
    private List<String> command = List.of();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = FlagValues.TimeOrZero.class,
            description = "How long to wait for the lock; 0s: only if it is free. Default: as long as it takes, or 0s"
                    + " with --hold-at-least.")
    private @Nullable Duration wait;

    @Option(
            names = "--hold-at-least",
            paramLabel = "TIME",
            converter = FlagValues.TimeOrZero.class,
            description =
                    "Keeps the lock so long, even if the command ends sooner. So a job that cron starts on several"
                            + " hosts runs once.")
    private @Nullable Duration least;

    /** Puts {@code --} before the command of a {@code lock}, so that no flag of the command is taken for ours. */
    public static String[] withEndOfFlags(String[] arguments) {
        if (arguments.length == 0 || !arguments[0].equals("lock")) {
            return arguments;
        }
        Map<String, OptionSpec> flags =
                CommandSpec.forAnnotatedObject(new LockCommand()).optionsMap();
        boolean named = false;
        int at = 1;
        while (at < arguments.length && !arguments[at].equals("--")) {
            if (arguments[at].matches("(?s)-[^0-9].*")) {
                at += flags.containsKey(arguments[at]) ? 2 : 1; // each of them has a value
            } else if (named) {
                List<String> all = new ArrayList<>(List.of(arguments));
                all.add(at, "--");
                return all.toArray(String[]::new);
            } else {
                named = true;
                at++;
            }
        }
        return arguments;
    }

    @Override
    public Integer call() throws InterruptedException {
        accepted(() -> LockNames.check(name)); // members of earlier versions accept any name
        try (HttpLockClaim claim = new HttpLockClaim(client, name, this::tell)) {
            Job.Starter starter = Job.prepare();
            SignalInbox signals = new SignalInbox();
            Signals.pass(signals::post);
            HttpLockClaim.Grant grant;
            try {
                grant = claim.await(wait == null && least != null ? Duration.ZERO : wait);
            } catch (RequestFailedException failed) {
                Signal signal = signals.stopInterrupting();
                if (signal == null) {
                    throw failed;
                }
                return signal.exitCode();
            }
            Signal signal = signals.stopInterrupting();
            return signal == null ? run(starter, grant, signals) : signal.exitCode();
        }
    }

    private int run(Job.Starter starter, HttpLockClaim.Grant grant, SignalInbox signals) throws InterruptedException {
        try (Job job = starter.start(command, Map.of("RAFT_FENCING_TOKEN", Long.toString(grant.fence())))) {
            return new GuardedJob(job, grant.session(), SettingText.shown(name), signals, this::tell)
                    .await(least == null ? Duration.ZERO : least);
        } catch (CannotRunException failed) {
            throw new RequestFailedException(failed.exitCode(), String.valueOf(failed.getMessage()));
        }
    }

    private void tell(String notice) {
        root.err.println(spec.qualifiedName() + ": " + notice);
    }
}
