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
            "The command finds the fencing token of its lock in RAFT_FENCING_TOKEN. The lock is kept until"
                    + " all processes of the command have ended. They are ended if the lock is lost.",
            "",
            "Exit: 2 a flag or the name is invalid; 5 the lock was not acquired in time; 125 the cluster"
                    + " refused, as for an invalid token; 126 the command is not executable; 127 it does not exist. In"
                    + " these cases, the command was not run. 6 the lock was lost. Any other code is the command's"
                    + " own, or 128 plus the signal that ended the command or the wait.",
            "",
            "In the foreground of a terminal, SIGINT is not forwarded, so stop lock with SIGTERM. A signal"
                    + " that is sent both to lock and to the command arrives twice, as with nested locks.",
            "",
            "Orphaned processes are polled for once per second if lock runs as PID 1, inherited children"
                    + " through exec, or cannot load a native library from the temporary directory. An orphan without"
                    + " RAFT_LOCK_JOBS can then be missed. Outside Linux, lock always polls, and recognizes an orphan"
                    + " only if it saw the process while its parent was alive. If /proc belongs to another PID"
                    + " namespace, only the command's first process is tracked.",
            "",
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
            description = "Keeps the lock so long, even if the command ends sooner. So a job that cron starts on"
                    + " several hosts runs once. With too short a time, a late host runs the job again. With too"
                    + " long a time, the next run is skipped.")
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
