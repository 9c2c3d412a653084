package io.reactorraft.coordination.internal.rows;

import io.reactorraft.coordination.internal.state.RowSnapshot;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A moment in the history of the rows. It names where a stream resumes, and the commit of an event. */
public record StreamId(long epoch, long revision) {

    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{1,15})-([0-9]{1,18})");
    private static final int HEXADECIMAL = 16;

    public static StreamId of(RowSnapshot rows) {
        return new StreamId(rows.epoch(), rows.revision());
    }

    /** Returns null for any other text. */
    public static @Nullable StreamId parse(@Nullable String text) {
        Matcher parts = TEXT.matcher(text == null ? "" : text.strip());
        return parts.matches()
                ? new StreamId(Long.parseLong(parts.group(1), HEXADECIMAL), Long.parseLong(parts.group(2)))
                : null;
    }

    @Override
    public String toString() {
        return Long.toHexString(epoch) + "-" + revision;
    }
}
