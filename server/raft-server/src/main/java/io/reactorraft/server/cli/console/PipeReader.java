package io.reactorraft.server.cli.console;

import java.io.FileDescriptor;
import java.lang.reflect.Method;

/**
 * Detects that the process at the other end of a pipe has ended. Java tells only by a write that fails, and a stream
 * without events has nothing to write. The JDK's own call of {@code poll} knows; the jar's manifest opens its package.
 * Where that fails, the next write tells.
 */
final class PipeReader {

    private PipeReader() {}

    static boolean hasGone(FileDescriptor pipe) {
        try {
            Class<?> net = Class.forName("sun.nio.ch.Net");
            Method poll = net.getDeclaredMethod("poll", FileDescriptor.class, int.class, long.class);
            poll.setAccessible(true);
            int gone = net.getField("POLLERR").getShort(null)
                    | net.getField("POLLHUP").getShort(null);
            return ((int) poll.invoke(null, pipe, 0, 0L) & gone) != 0;
        } catch (ReflectiveOperationException | RuntimeException unknown) {
            return false;
        }
    }
}
