package io.reactorraft.json.internal;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.Date;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** In stored JSON, an offset is data that an {@code Instant} would lose. In an operator's input, it only says which instant is meant. */
final class InputTimes {
    private static final Pattern WITH_OFFSET = Pattern.compile("([-+]?\\d+-\\d\\d-\\d\\dT[\\d:.]+)([-+][\\d:]+)");

    private InputTimes() {}

    /** Returns the text that {@link Narrowing} judges. */
    static String withoutOffset(String text, Class<?> type) {
        Matcher time = WITH_OFFSET.matcher(text);
        boolean isInstant = type == Instant.class || type == Date.class || type == Calendar.class;
        return isInstant && time.matches() ? time.group(1) + "Z" : text;
    }

    /** Also reads {@code +01} and {@code +0100}, which Jackson refuses. Returns null if the text is no valid time with an offset. */
    static @Nullable Instant parse(String text) {
        Matcher time = WITH_OFFSET.matcher(text);
        try {
            return time.matches() ? LocalDateTime.parse(time.group(1)).toInstant(ZoneOffset.of(time.group(2))) : null;
        } catch (DateTimeException _) {
            return null;
        }
    }
}
