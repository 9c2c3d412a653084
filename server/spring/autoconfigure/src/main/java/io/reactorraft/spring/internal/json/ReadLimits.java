package io.reactorraft.spring.internal.json;

/** The limits on the nesting of stored JSON. The codecs read beyond Jackson's other default limits, so that no saved state is lost. */
public final class ReadLimits {

    /** The deepest nesting that a codec reads. Parsers recurse, so the depth must be limited. */
    public static final int MAX_DEPTH = 1_000;

    private ReadLimits() {}

    public static boolean isCausedBy(Throwable error, Class<? extends Throwable> type) {
        for (Throwable each = error; each != null; each = each.getCause()) {
            if (type.isInstance(each)) {
                return true;
            }
        }
        return false;
    }
}
