package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.reactorraft.json.internal.types.Reflection;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TimeZone;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Refuses stored data that Jackson would cut to fit a narrower type, as after a change from {@code double} to {@code float}. */
final class Narrowing {
    private static final Set<Class<?>> NUMBERS = Set.of(Float.class, Double.class, Byte.class, Boolean.class);

    /** Release 0.7 lost a part of these without any change of a class: an offset, or the class and the last digits of a number. */
    private static final Set<Class<?>> LOSSY_BEFORE =
            Set.of(ZonedDateTime.class, OffsetDateTime.class, Instant.class, Number.class, Object.class);

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d{1,9})?");
    private static final TimeZone UTC = TimeZone.getTimeZone(ZoneOffset.UTC);
    private static final String DAY = "[-+]?\\d+-\\d\\d-\\d\\dT";
    private static final Pattern OFFSET = Pattern.compile(DAY + "[\\d:.]+([-+](?!00:?00$)[\\d:]+|.*])");
    private static final Pattern BELOW_MILLIS = Pattern.compile(DAY + "[\\d:]+\\.\\d{3}0*[1-9].*|\\d+\\.0*[1-9].*");

    /** For each type of time, the texts that say more than it can hold. */
    private static final Map<Class<?>, Pattern> TIMES = Map.of(
            LocalDate.class, Pattern.compile(DAY + ".*[1-9].*"),
            LocalTime.class, Pattern.compile(DAY + ".*"),
            Instant.class, OFFSET,
            Date.class, BELOW_MILLIS,
            Calendar.class, BELOW_MILLIS);

    private Narrowing() {}

    /** Whether Jackson reads a number or a text as this type even if it does not fit. */
    static boolean concerns(Class<?> type, Dialect dialect) {
        // Jackson reads the numbers in an Object with the reader of Number.
        return (NUMBERS.contains(Reflection.boxed(type)) || type == Number.class || TIMES.containsKey(type))
                && (dialect.isExact() || !LOSSY_BEFORE.contains(type));
    }

    /** Whether release 0.7 may have read different keys or elements with these classes as one, so that a replay must do the same. */
    static boolean wereMerged(List<Class<?>> classes, Dialect dialect) {
        return !dialect.isExact()
                && classes.stream()
                        .anyMatch(type ->
                                LOSSY_BEFORE.contains(type) || type == Calendar.class || type == Serializable.class);
    }

    /**
     * Throws a {@link JsonFailure} that quotes no data, unless the value has all that its stored text says.
     *
     * @param zone in which the mapper writes this value if it is a {@code Date}
     */
    static void requireWhole(String text, Class<?> type, @Nullable Object value, Dialect dialect, TimeZone zone) {
        boolean dropsOffset = (type == Date.class || type == Calendar.class)
                && dialect.isExact()
                && zone.hasSameRules(UTC)
                && OFFSET.matcher(text).matches();
        Pattern wider = TIMES.get(type);
        if (dropsOffset || (wider != null ? wider.matcher(text).matches() : !holds(value, text))) {
            throw refusal("a value that does not fit a " + type.getSimpleName());
        }
    }

    /** Throws a {@link JsonFailure} if not all elements were kept, as when a list with duplicates is read as a set. */
    static void requireAll(int stored, int kept) {
        if (kept < stored) {
            throw refusal(stored + " elements, of which the declared type keeps " + kept);
        }
    }

    /** Whether a property with these annotations has fewer elements on purpose, or gets them only later by their object ids. */
    static boolean leavesOut(@Nullable JsonIdentityInfo identity, @Nullable JsonSetter setter) {
        return identity != null || (setter != null && setter.contentNulls() == Nulls.SKIP);
    }

    /** The size of a map or a collection. */
    static int size(Object container) {
        return container instanceof Map<?, ?> map ? map.size() : ((Collection<?>) container).size();
    }

    private static boolean holds(@Nullable Object value, String text) {
        if (value instanceof OptionalDouble optional) {
            return optional.isEmpty() || holds(optional.getAsDouble(), text);
        }
        if (text.equals(String.valueOf(value)) || !NUMBER.matcher(text).matches()) {
            return true;
        }
        if (!(value instanceof Number number)) {
            return text.equals("0") || text.equals("1"); // a boolean
        }
        if (!Double.isFinite(number.doubleValue())) {
            return false;
        }
        // Versions of the JDK print the same binary number with different last digits.
        BigDecimal stored = new BigDecimal(text);
        return stored.compareTo(new BigDecimal(number.toString())) == 0
                || stored.subtract(new BigDecimal(number.doubleValue())).abs().compareTo(stored.ulp()) < 0;
    }

    static JsonFailure refusal(String what) {
        return new JsonFailure(
                "the JSON has " + what,
                "Run the release that wrote it. Or keep the former type, or convert the property in a @JsonMigration");
    }
}
