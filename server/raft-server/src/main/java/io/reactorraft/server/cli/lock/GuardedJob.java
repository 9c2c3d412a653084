package io.reactorraft.server.cli.lock;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.process.Job;
import io.reactorraft.server.process.Signal;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A job under a lock or a registered key. Either lasts until the job's last process has ended, and the job ends when trust ends. For the
 * main thread, which waits for no member and no stream while the job runs.
 */
final class GuardedJob {

    /** Between SIGTERM and SIGKILL once the lock is lost: others get it a second after that. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** The time between two checks of the clock and of the command. */
    private static final Duration TICK = Duration.ofMillis(25);

    /** Ticks between two scans of all processes of the machine: while the command runs, and after it has exited. */
    private static final int TICKS_BESIDE_COMMAND = 40;

    private static final int TICKS_AFTER_COMMAND = 8;

    /** So many ticks after the command's exit, the user is told what keeps the lock. */
    private static final int TICKS_UNTIL_NOTICE = 200;

    private static final int MAX_NAMED = 5;
    private static final Set<String> STOPS = Set.of("TERM", "INT", "HUP");

    private final Job job;
    private final Trust trust;
    private final String held;
    private final SignalInbox signals;
    private final Consumer<String> notices;
    private final long begun = System.nanoTime();
    private boolean askedToStop;

    /** Tells whether the job may run. */
    interface Trust {

        /** For a job that excludes nobody. */
        Trust ENDLESS = new Trust() {
            @Override
            public @Nullable String distrust() {
                return null;
            }

            @Override
            public @Nullable String endedByOthers() {
                return null;
            }
        };

        /** Why the job must end; null as long as it may run. Never waits. */
        @Nullable
        String distrust();

        /** Asks the cluster, after the job, for a loss that was not noticed yet; null if there was none. */
        @Nullable
        String endedByOthers();
    }

    /** {@code held} is the lock or the key, as messages name it. */
    GuardedJob(Job job, Trust trust, String held, SignalInbox signals, Consumer<String> notices) {
        this.job = job;
        this.trust = trust;
        this.held = held;
        this.signals = signals;
        this.notices = notices;
    }

    /** Returns the command's exit code once the job has ended and {@code least} has passed. Throws if the lock was lost. */
    int await(Duration least) throws InterruptedException {
        String lost;
        try {
            lost = watch();
        } catch (InterruptedException | RuntimeException | Error failure) {
            job.end(GRACE); // the lock goes back next
            throw failure;
        }
        if (lost != null) {
            throw lost(job.end(GRACE) ? "and the command was ended" : "and " + running() + " could not be ended", lost);
        }
        String distrust = trust.distrust(); // this process may have stood still
        lost = distrust == null ? trust.endedByOthers() : distrust;
        if (lost != null) {
            throw lost("and the command may have run without it before it exited with " + job.exitCode(), lost);
        }
        hold(least);
        return job.exitCode();
    }

    /** Null: the job has ended. Otherwise why the lock is lost. */
    private @Nullable String watch() throws InterruptedException {
        long ticks = 0;
        long ticksAfterExit = 0;
        while (true) {
            String distrust = trust.distrust();
            boolean exited = job.hasCommandExited();
            boolean due = exited ? ticksAfterExit++ % TICKS_AFTER_COMMAND == 0 : ++ticks % TICKS_BESIDE_COMMAND == 0;
            if ((due || distrust != null) && job.hasEnded()) {
                return null;
            }
            if (distrust != null) {
                return distrust;
            }
            if (ticksAfterExit == TICKS_UNTIL_NOTICE) {
                tellWithoutWaiting("the command has exited, and " + held + " is kept for " + running());
            }
            Signal signal = signals.next(TICK);
            if (signal != null) {
                askedToStop |= STOPS.contains(signal.name());
                job.signal(signal);
            }
        }
    }

    /** The job is done, so a loss changes no exit code. */
    private void hold(Duration least) throws InterruptedException {
        while (!askedToStop && System.nanoTime() - begun < least.toNanos()) {
            String distrust = trust.distrust();
            if (distrust != null) {
                notices.accept(held + " was lost after the command had ended: " + distrust);
                return;
            }
            Signal signal = signals.next(TICK);
            askedToStop = signal != null && STOPS.contains(signal.name());
        }
    }

    /** Standard error may be a pipe that is full. */
    private void tellWithoutWaiting(String notice) {
        Thread teller = new Thread(() -> notices.accept(notice), "raft-notice");
        teller.setDaemon(true);
        teller.start();
    }

    private String running() {
        List<String> all = job.running();
        int named = Math.min(all.size(), MAX_NAMED);
        return "its processes " + String.join(", ", all.subList(0, named))
                + (all.size() > named ? " and " + (all.size() - named) + " more" : "");
    }

    private RequestFailedException lost(String consequence, String why) {
        return new RequestFailedException(ExitCode.UNKNOWN, held + " was lost, " + consequence + ": " + why);
    }
}
