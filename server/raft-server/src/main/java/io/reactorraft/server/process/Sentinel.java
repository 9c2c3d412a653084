package io.reactorraft.server.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A shell that ends the job if this process dies without a word, by SIGKILL or a crash. It waits for the end of a pipe that only this process
 * has open. Nobody adopts the job's orphans then, so the shell knows them by the mark in their environment alone.
 */
final class Sentinel {

    /** {@code $1} is the mark. SIGKILL is repeated for processes that begin meanwhile. */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM USR1 USR2 ALRM ABRT TSTP
            read -r never
            for signal in TERM none KILL KILL KILL; do
              pids=$(grep -lsF -e "$1" /proc/[0-9]*/environ | cut -d / -f 3)
              [ -n "$pids" ] || exit 0
              [ $signal = none ] || kill -s $signal $pids
              sleep 1
            done
            """;

    /** Twice the time that the script takes at most. */
    private static final long SCRIPT_SECONDS = 10;

    private final @Nullable Process shell;

    private Sentinel(@Nullable Process shell) {
        this.shell = shell;
    }

    /** Does nothing on a system without a shell, or whose table of processes shows no environments. */
    static Sentinel start(ProcessTable table, String mark) {
        if (!(table instanceof ProcessTable.Proc)) {
            return new Sentinel(null);
        }
        // In a session of its own, the shell outlives a SIGKILL for our whole process group, as timeout sends it.
        List<String> words = List.of("setsid", "/bin/sh", "-c", SCRIPT, "raft-lock-sentinel", mark);
        Process apart = launch(words);
        return new Sentinel(apart == null ? launch(words.subList(1, words.size())) : apart);
    }

    private static @Nullable Process launch(List<String> words) {
        try {
            return new ProcessBuilder(words)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
        } catch (IOException notHere) {
            return null;
        }
    }

    /** Whether this is the shell's process. */
    boolean is(long pid) {
        return shell != null && shell.pid() == pid;
    }

    /** Has the shell end the job now, and waits for that. */
    void endJob() {
        if (shell == null) {
            return;
        }
        try {
            shell.getOutputStream().close();
            shell.waitFor(SCRIPT_SECONDS, TimeUnit.SECONDS);
        } catch (IOException closedAlready) {
            // The end of this process closes the pipe in any case.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** For a job that has ended, or never began. */
    void dismiss() {
        if (shell != null) {
            shell.destroyForcibly();
        }
    }
}
