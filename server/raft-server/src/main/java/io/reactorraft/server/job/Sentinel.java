package io.reactorraft.server.job;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import org.jspecify.annotations.Nullable;

/**
 * A shell that ends the job if this process dies without a word, by SIGKILL or a crash. It waits for the end of a pipe that only this process
 * has open. Nobody adopts the job's orphans then, so the shell knows them by the mark in their environment alone.
 */
final class Sentinel implements AutoCloseable {

    /** {@code $1} is the mark. SIGKILL is repeated for processes that begin meanwhile. */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM USR1 USR2 ALRM TSTP
            read -r never
            for signal in TERM none KILL KILL KILL; do
              pids=$(grep -lsF -e "$1" /proc/[0-9]*/environ | cut -d / -f 3)
              [ -n "$pids" ] || exit 0
              [ $signal = none ] || kill -s $signal $pids
              sleep 1
            done
            """;

    private final @Nullable Process shell;

    private Sentinel(@Nullable Process shell) {
        this.shell = shell;
    }

    /** Does nothing on a system without a shell, or whose table of processes shows no environments. */
    static Sentinel start(ProcessTable table, String mark) {
        if (!(table instanceof ProcessTable.Proc)) {
            return new Sentinel(null);
        }
        try {
            return new Sentinel(new ProcessBuilder("/bin/sh", "-c", SCRIPT, "raft-lock-sentinel", mark)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start());
        } catch (IOException noShell) {
            return new Sentinel(null);
        }
    }

    /** Whether this is the shell's process. */
    boolean is(long pid) {
        return shell != null && shell.pid() == pid;
    }

    @Override
    public void close() {
        if (shell != null) {
            shell.destroyForcibly();
        }
    }
}
