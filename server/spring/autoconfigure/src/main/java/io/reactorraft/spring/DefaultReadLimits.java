package io.reactorraft.spring;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The warning of one codec about values beyond the default limits of its parser. Jackson writes values that
 * it refuses to read by default. The codecs read such values all the same, since a saved state would otherwise be lost.
 * Releases up to 0.6 do not, so a command has to stay within the default limits.
 *
 * <p><b>Threads.</b> Any.
 */
final class DefaultReadLimits {

    /** The deepest nesting that a codec reads. Parsers recurse, so the depth must be limited. */
    static final int MAX_DEPTH = 1_000;

    /** A value that is nested deeper may overflow the stack of its reader, so the writer tries to read it. */
    static final int SAFE_DEPTH = 100;

    private static final Logger LOG = LoggerFactory.getLogger(DefaultReadLimits.class);

    private final String type;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    DefaultReadLimits(String type) {
        this.type = type;
    }

    /** Warns once that a value was written which the parser's defaults refuse with this error. */
    void exceeded(Throwable refusal) {
        if (!hasWarned.getAndSet(true)) {
            LOG.warn(
                    "A value of {} was written that releases up to 0.6 cannot read after a rollback: {}",
                    type,
                    refusal.getMessage());
        }
    }

    /** Whether the error, or one of its causes, is of this type. */
    static boolean isCausedBy(Throwable error, Class<? extends Throwable> type) {
        for (Throwable each = error; each != null; each = each.getCause()) {
            if (type.isInstance(each)) {
                return true;
            }
        }
        return false;
    }
}
