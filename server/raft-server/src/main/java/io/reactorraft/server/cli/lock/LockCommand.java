package io.reactorraft.server.cli.lock;

import io.reactorraft.server.api.LockNames;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.text.SettingText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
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
public final class LockCommand extends JobCommand {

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

    @Override
    public Integer call() throws InterruptedException {
        accepted(() -> LockNames.check(name)); // a wrong name is wrong usage, and needs no session
        try (HttpLockRequest request = new HttpLockRequest(client, name, this::tell)) {
            return run(() -> acquire(request), command, least == null ? Duration.ZERO : least);
        }
    }

    private Acquired acquire(HttpLockRequest request) {
        HttpLockRequest.Grant grant = request.await(wait == null && least != null ? Duration.ZERO : wait);
        return new Acquired(
                "the lock '" + SettingText.shown(name) + "'",
                grant.session(),
                Map.of("RAFT_FENCING_TOKEN", Long.toString(grant.fence())));
    }
}
