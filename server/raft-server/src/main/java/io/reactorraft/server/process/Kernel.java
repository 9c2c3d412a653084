package io.reactorraft.server.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jnr.ffi.LibraryLoader;
import org.jspecify.annotations.Nullable;

/**
 * Provides the operations on processes that Java lacks: adopt orphans, take their exit codes, and send signals other
 * than SIGTERM and SIGKILL.
 */
final class Kernel {

    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final int WNOHANG = 1;

    /** Null: this is not Linux, or no native library can be loaded, as without a folder for temporary files. */
    private final @Nullable LibC libc = load();

    /**
     * The functions of the C library. The interface is public, because another class loader creates its implementation.
     */
    public interface LibC {
        int prctl(int option, long second, long third, long fourth, long fifth);

        int waitpid(int pid, int[] status, int options);

        int kill(int pid, int signal);
    }

    private static @Nullable LibC load() {
        if (!"Linux".equals(System.getProperty("os.name"))) {
            return null;
        }
        System.setProperty("jffi.unsafe.disabled", "true"); // from Java 24 on, Unsafe prints a warning
        try {
            return LibraryLoader.create(LibC.class).failImmediately().load("c");
        } catch (LinkageError | RuntimeException unavailable) {
            return null;
        }
    }

    /** Makes this process the parent of each descendant whose own parent ends. False if the system cannot do that. */
    boolean adoptOrphans() {
        return libc != null && libc.prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0;
    }

    /** Whether {@link #reap} has an effect. */
    boolean reaps() {
        return libc != null;
    }

    /** Removes a child that has ended from the table of processes. Not for children that Java started: Java waits for those. */
    void reap(long pid) {
        if (libc != null) {
            libc.waitpid((int) pid, new int[1], WNOHANG);
        }
    }

    /** Sends the signal in the order of the list. Passes over processes that have ended, or that this user may not signal. */
    void send(Signal signal, List<Long> pids) {
        if (libc != null) {
            for (long pid : pids) {
                libc.kill((int) pid, signal.number());
            }
        } else if (signal.equals(Signal.KILL)) {
            pids.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
        } else if (signal.equals(Signal.TERM) || !sendByShell(signal, pids)) {
            pids.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy));
        }
    }

    private static boolean sendByShell(Signal signal, List<Long> pids) {
        List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", "kill -s \"$0\" \"$@\"", signal.name()));
        pids.forEach(pid -> words.add(pid.toString()));
        try {
            // The shell is a child of this process, and should be gone before the next scan for the job's processes.
            new ProcessBuilder(words).redirectError(Redirect.DISCARD).start().waitFor(200, TimeUnit.MILLISECONDS);
            return true;
        } catch (IOException noShell) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
