package io.reactorraft.server.process;

import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/**
 * A command that runs with the streams and the terminal of this process, and all processes that it starts.
 *
 * <p>For one thread. A process runs one job in its life, and starts no other children: it adopts the job's orphans.
 */
public final class Job implements AutoCloseable {

    /** The time between two scans of a job that is being ended. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** A process that outlives SIGKILL for so long belongs to another user, or hangs in the kernel. */
    private static final Duration DEATH = Duration.ofSeconds(5);

    private final Kernel kernel;
    private final JobProcesses processes;
    private final Sentinel sentinel;
    private final Process command;
    private boolean ended;

    Job(Kernel kernel, JobProcesses processes, Sentinel sentinel, Process command) {
        this.sentinel = sentinel;
        this.kernel = kernel;
        this.processes = processes;
        this.command = command;
    }

    /** Does the slow part of a start ahead, so that a job starts right after the caller's last check. */
    public static Starter prepare() {
        return new Starter();
    }

    /** Starts the one job of this process. */
    public static final class Starter {
        private final Kernel kernel = new Kernel();
        private final String mark = UUID.randomUUID().toString();

        private Starter() {}

        /** The command gets {@code variables} besides those of this process. */
        public Job start(List<String> words, Map<String, String> variables) throws CannotRunException {
            long self = ProcessHandle.current().pid();
            ProcessTable table = ProcessTable.ofSystem();
            Sentinel sentinel = Sentinel.start(table, mark);
            JobProcesses processes = new JobProcesses(table, self, mark, kernel.adoptOrphans(), sentinel::is);
            ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
            builder.environment().putAll(variables);
            builder.environment().merge(JobProcesses.MARKS, mark, (outer, own) -> outer + " " + own);
            try {
                return new Job(kernel, processes, sentinel, builder.start());
            } catch (IOException failed) {
                sentinel.dismiss();
                throw CannotRunException.of(words.get(0), System.getenv().getOrDefault("PATH", ""), failed);
            }
        }
    }

    /** Whether the command itself has exited. Costs nothing. */
    public boolean hasCommandExited() {
        return !command.isAlive();
    }

    /** The exit code of the command, once it has exited; 128 and the signal if a signal ended it. */
    public int exitCode() {
        return command.exitValue();
    }

    /**
     * Whether the last process has ended. Reads the table of all processes. To be called now and then while the job runs, too: this
     * removes ended orphans, and remembers processes that could not be recognized as orphans.
     */
    public boolean hasEnded() {
        boolean exited = hasCommandExited();
        // A scan takes time, and misses the child of a process that forks and ends meanwhile. That process shows as an
        // ended child.
        ended = isQuiet(scan()) && exited && isQuiet(scan());
        return ended;
    }

    private boolean isQuiet(JobProcesses.Scan scan) {
        return scan.running().isEmpty() && (scan.endedChildren().isEmpty() || !kernel.reaps());
    }

    /** The processes that run, for a message. */
    public List<String> running() {
        return scan().running().stream()
                .map(each -> each.pid() + " (" + SettingText.shown(each.name()) + ")")
                .toList();
    }

    /** Sends a signal to all processes, parents first, so that no script takes the end of one step for its cue to begin the next. */
    public void signal(Signal signal) {
        JobProcesses.Scan scan = scan();
        boolean fromTerminal = signal.name().equals("INT") && scan.inForeground();
        List<Long> pids = new ArrayList<>();
        for (ProcessEntry each : scan.running()) {
            if (!(fromTerminal && each.inForeground())) { // those have had the terminal's Ctrl-C
                pids.add(each.pid());
            }
        }
        if (scan.running().isEmpty() && command.isAlive()) { // the system shows no processes
            pids.add(command.pid());
        }
        kernel.send(signal, pids);
    }

    /**
     * Ends all processes: SIGTERM, and SIGKILL after {@code grace}, also for those that began meanwhile.
     *
     * @return false if some process outlives that
     */
    public boolean end(Duration grace) {
        long begun = System.nanoTime();
        signal(Signal.TERM);
        while (!hasEnded()) {
            Duration passed = Duration.ofNanos(System.nanoTime() - begun);
            if (passed.compareTo(grace) >= 0) {
                signal(Signal.KILL);
            }
            if (passed.compareTo(grace.plus(DEATH)) >= 0) {
                return hasEnded();
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return true;
    }

    /**
     * Until this is called, the death of this process ends the job. A job that was not seen to end is ended in the same way now: {@link
     * #end} may have failed, for instance for lack of memory or of file descriptors.
     */
    @Override
    public void close() {
        if (ended) {
            sentinel.dismiss();
        } else {
            sentinel.endJob();
        }
    }

    private JobProcesses.Scan scan() {
        JobProcesses.Scan scan = processes.scan(this::isCommand);
        scan.endedChildren().stream().filter(pid -> !isCommand(pid)).forEach(kernel::reap);
        return scan;
    }

    private boolean isCommand(long pid) {
        return pid == command.pid() && command.isAlive();
    }
}
