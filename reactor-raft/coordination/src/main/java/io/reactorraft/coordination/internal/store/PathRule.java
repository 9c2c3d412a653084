package io.reactorraft.coordination.internal.store;

import org.jspecify.annotations.Nullable;

/**
 * The rule for keys and for the names of locks: no segment between slashes is empty, {@code .} or {@code ..}. Some clients and proxies
 * rewrite such paths and others do not. HTTP, RSocket, the command line and the Java client all ask here for keys. The
 * locks of a Java program may have any name, as in a member, since that name never stands in a path.
 */
public final class PathRule {
    private PathRule() {}

    /** Returns the fault of a non-empty path as the words that follow "must not", or null if the path is valid. */
    public static @Nullable String faultOf(String path) {
        String fault = faultOfBeginning(path);
        if (fault != null) {
            return fault;
        }
        return path.endsWith("/")
                ? because("end with a slash")
                : faultOfSegment(path.substring(path.lastIndexOf('/') + 1));
    }

    /** The same for the beginning of a path, whose last segment may still go on. */
    public static @Nullable String faultOfBeginning(String beginning) {
        if (beginning.startsWith("/")) {
            return because("begin with a slash");
        }
        String fault = null;
        for (int from = 0, end; fault == null && (end = beginning.indexOf('/', from)) >= 0; from = end + 1) {
            fault = faultOfSegment(beginning.substring(from, end));
        }
        return fault;
    }

    private static @Nullable String faultOfSegment(String segment) {
        if (segment.isEmpty()) {
            return because("have two slashes in a row");
        }
        return segment.equals(".") || segment.equals("..") ? because("have the segment '" + segment + "'") : null;
    }

    private static String because(String fault) {
        return fault + ", since clients and proxies rewrite such paths";
    }
}
