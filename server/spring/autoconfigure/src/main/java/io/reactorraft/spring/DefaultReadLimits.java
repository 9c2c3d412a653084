package io.reactorraft.spring;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning when a codec writes a value that exceeds Jackson's default read limits. The codecs can still read such values, because a
 * saved state would otherwise be lost. Releases up to 0.6 cannot, so a command must stay within the default limits.
 *
 * <p><b>Threads.</b> Any.
 */
final class DefaultReadLimits {

    /** The deepest nesting that a codec reads. Parsers recurse, so the depth must be limited. */
    static final int MAX_DEPTH = 1_000;

    /** Deeper nesting may overflow the stack during decoding, so the codec test-decodes such a value when it encodes it. */
    static final int SAFE_DEPTH = 100;

    private static final Logger LOG = LoggerFactory.getLogger(DefaultReadLimits.class);

    private final String type;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    DefaultReadLimits(String type) {
        this.type = type;
    }

    /** Warns, once per codec, that an encoded value exceeds Jackson's default read limits. {@code refusal} is the parser's error. */
    void exceeded(Throwable refusal) {
        if (!hasWarned.getAndSet(true)) {
            LOG.warn(
                    "A value of {} was written that releases up to 0.6 cannot read after a rollback: {}",
                    type,
                    refusal.getMessage());
        }
    }

    static boolean isCausedBy(Throwable error, Class<? extends Throwable> type) {
        for (Throwable each = error; each != null; each = each.getCause()) {
            if (type.isInstance(each)) {
                return true;
            }
        }
        return false;
    }
}
