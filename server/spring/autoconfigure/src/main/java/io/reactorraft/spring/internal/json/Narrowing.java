package io.reactorraft.spring.internal.json;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Refuses stored data that Jackson would cut to fit a narrower type, as after a change from {@code double} to {@code float}. */
public final class Narrowing {
    private static final Set<Class<?>> NUMBERS = Set.of(Float.class, Double.class, Byte.class, Boolean.class);
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d{1,9})?");
    private static final String DAY = "[-+]?\\d+-\\d\\d-\\d\\dT";
    private static final String OFFSET = DAY + "[\\d:.]+([-+](?!00:?00$)[\\d:]+|.*])";
    private static final Pattern BELOW_MILLIS = Pattern.compile(DAY + "[\\d:]+\\.\\d{3}0*[1-9].*|\\d+\\.0*[1-9].*");

    /** For each type of time, the texts that say more than it can hold. */
    private static final Map<Class<?>, Pattern> TIMES = Map.of(
            LocalDate.class, Pattern.compile(DAY + ".*[1-9].*"),
            LocalTime.class, Pattern.compile(DAY + ".*"),
            Instant.class, Pattern.compile(OFFSET),
            Date.class, BELOW_MILLIS,
            Calendar.class, BELOW_MILLIS);

    private Narrowing() {}

    /** Whether Jackson reads a number or a text as this type even if it does not fit. */
    public static boolean concerns(Class<?> type) {
        return NUMBERS.contains(ClassUtils.resolvePrimitiveIfNecessary(type)) || TIMES.containsKey(type);
    }

    /** Throws a {@link JsonFailure} that quotes no data, unless the value has all that its stored text says. */
    public static void requireWhole(String text, Class<?> type, @Nullable Object value) {
        Pattern wider = TIMES.get(type);
        if (wider != null ? wider.matcher(text).matches() : !holds(value, text)) {
            throw refusal("a value that does not fit a " + type.getSimpleName());
        }
    }

    /** Throws a {@link JsonFailure} if not all elements were kept, as when a list with duplicates is read as a set. */
    public static void requireAll(int stored, int kept) {
        if (kept < stored) {
            throw refusal(stored + " elements, of which the declared type keeps " + kept);
        }
    }

    /** Whether a property with these annotations has fewer elements on purpose, or gets them only later by their object ids. */
    public static boolean leavesOut(@Nullable JsonIdentityInfo identity, @Nullable JsonSetter setter) {
        return identity != null || (setter != null && setter.contentNulls() == Nulls.SKIP);
    }

    /** The size of a map or a collection. */
    public static int size(Object container) {
        return container instanceof Map<?, ?> map ? map.size() : ((Collection<?>) container).size();
    }

    private static boolean holds(@Nullable Object value, String text) {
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

    private static JsonFailure refusal(String what) {
        return new JsonFailure(
                "the JSON has " + what
                        + ". Run the release that wrote it. Or keep the former type, or convert the property in a @JsonMigration",
                "",
                false,
                null);
    }
}
