package io.reactorraft.server.text;

import io.reactorraft.coordination.internal.store.Transactions;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Durations as people write them: 500ms, 1.5s, 1m30s, or PT1M30S as ISO 8601 has it. */
public final class Durations {

    private static final Pattern PART = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?) *([a-z]+) *");

    /** Elsewhere, a capital M stands for months. */
    private static final Pattern LIKE_MONTHS = Pattern.compile("[0-9] *M(?![a-zA-Z])");

    private static final Duration SHORTEST = Duration.ofMillis(1);

    /** No setting of ours is longer. */
    private static final Duration MAX_DURATION = Duration.ofHours(24);

    private Durations() {}

    /** Reads a duration. Any other text is an {@link IllegalArgumentException}, which shows it and says what to write. */
    public static Duration parse(String text) {
        return parse(text, SHORTEST, MAX_DURATION, "1ms and 24h");
    }

    /** As {@link #parse(String)}, for the time to live of a key. */
    public static Duration parseTimeToLive(String text) {
        return parse(text, Transactions.MIN_TTL, Transactions.MAX_TTL, "1s and 365d");
    }

    private static Duration parse(String text, Duration shortest, Duration longest, String range) {
        Duration duration = read(text);
        if (duration.compareTo(shortest) < 0 || duration.compareTo(longest) > 0) {
            throw SettingText.refused(text, "is not between " + range);
        }
        if (duration.toNanosPart() % SHORTEST.toNanos() != 0) {
            throw SettingText.refused(text, "is not a whole number of milliseconds");
        }
        return duration;
    }

    /** As {@link #parse}, for a wait that may be none. Zero needs no unit. */
    public static Duration parseOrZero(String text) {
        return SettingText.word(text).matches("0+") || read(text).isZero() ? Duration.ZERO : parse(text);
    }

    private static Duration read(String text) {
        String word = SettingText.word(text);
        return word.startsWith("p") ? iso(text, word) : sum(text, word);
    }

    private static Duration iso(String text, String word) {
        try {
            return Duration.parse(word);
        } catch (DateTimeParseException | ArithmeticException wrong) {
            throw notADuration(text, "");
        }
    }

    /** The sum of all parts, which go from the largest unit to the smallest. */
    private static Duration sum(String text, String word) {
        if (LIKE_MONTHS.matcher(SettingText.clean(text)).find()) {
            throw SettingText.refused(
                    text, "could mean minutes or months: write m for minutes, or days such as 180d for half a year");
        }
        if (word.matches("[0-9]+")) {
            throw notADuration(text, ": its unit is missing");
        }
        if (word.matches("[0-9]+,[0-9]+.*")) {
            throw notADuration(text, ": write a fraction with a point, like 1.5s");
        }
        Matcher part = PART.matcher(word);
        BigDecimal nanos = BigDecimal.ZERO;
        ChronoUnit before = null;
        int end = 0;
        do {
            ChronoUnit unit = part.find(end) && part.start() == end ? unit(part.group(2)) : null;
            if (unit == null || (before != null && unit.compareTo(before) >= 0)) {
                throw notADuration(text, "");
            }
            nanos = nanos.add(new BigDecimal(part.group(1))
                    .multiply(BigDecimal.valueOf(unit.getDuration().toNanos())));
            before = unit;
            end = part.end();
        } while (end < word.length());
        return Duration.ofNanos(nanos.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue()); // 292 years, refused above
    }

    private static @Nullable ChronoUnit unit(String name) {
        return switch (name) {
            case "ms" -> ChronoUnit.MILLIS;
            case "s" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MINUTES;
            case "h" -> ChronoUnit.HOURS;
            case "d" -> ChronoUnit.DAYS;
            default -> null;
        };
    }

    private static IllegalArgumentException notADuration(String text, String why) {
        return SettingText.refused(text, "is not a duration like 100ms, 1s, 2m or 1h" + why);
    }

    /** As it would be written. */
    public static String text(Duration duration) {
        return duration.toMillis() % 1000 == 0 ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
    }
}
