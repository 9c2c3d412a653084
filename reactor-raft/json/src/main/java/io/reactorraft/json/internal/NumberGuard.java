package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/**
 * Refuses a stored number where a time or an enum is expected, unless that property is written as a number. The number then stems from
 * another type, and Jackson would guess its meaning: after a {@code long} of milliseconds has become an {@code Instant}, it reads seconds.
 */
final class NumberGuard extends DelegatingDeserializer {
    private static final Set<Class<?>> OF_SECONDS =
            Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class, Duration.class);

    /** Jackson's own timestamp, which no {@code long} or {@code double} looks like. Up to release 0.2, a setting of Spring Boot chose it. */
    private static final Pattern TIMESTAMP = Pattern.compile("-?\\d+\\.\\d{9}|0\\.0|0E-9");

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");

    /** JSON that is a number, a text with a number, or an object whose first key is a number. */
    private static final Pattern WRITTEN_NUMBER = Pattern.compile("(?s)(\\{\\s*)?\"?" + NUMBER + "(\".*)?");

    private final Class<?> type;
    private final JsonTypes types;
    private final boolean hasPattern;

    /** {@code types} tells how the mapper writes values. */
    NumberGuard(ValueDeserializer<?> reader, Class<?> type, JsonTypes types, boolean hasPattern) {
        super(reader);
        this.type = type;
        this.types = types;
        this.hasPattern = hasPattern;
    }

    /** The number of a year or a month has only one meaning, and the default mapper of Spring Boot 4 wrote it. */
    static boolean concerns(Class<?> type) {
        return OF_SECONDS.contains(type)
                || type == LocalDate.class
                || isDate(type)
                || (type.isEnum() && type != Month.class);
    }

    /** Only these types are also read from a number in the key of a map. */
    static boolean isDate(Class<?> type) {
        return Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type);
    }

    /** Throws a {@link JsonFailure} if the key is a number, and the mapper writes it otherwise. */
    static void requireOwnKey(String key, Class<?> type, Object value, JsonTypes types) {
        if (NUMBER.matcher(key).matches() && !writesNumber(Map.of(value, 0), types)) {
            throw refusal(type);
        }
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
        return new NumberGuard(reader, type, types, hasPattern);
    }

    @Override
    public ValueDeserializer<?> createContextual(DeserializationContext context, BeanProperty property) {
        JsonFormat.Value format = findFormatOverrides(context, property, type);
        ValueDeserializer<?> reader =
                context.handleSecondaryContextualization(_delegatee, property, context.constructType(type));
        JsonFormat.Shape shape = format.getShape();
        boolean mayBeNumber = shape.isNumeric()
                || shape == JsonFormat.Shape.ARRAY
                || (property != null && property.getAnnotation(JsonSerialize.class) != null);
        return mayBeNumber ? reader : new NumberGuard(reader, type, types, format.hasPattern());
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
        boolean isSuspect = isNumber(json)
                && !(OF_SECONDS.contains(type)
                        && TIMESTAMP.matcher(json.getString()).matches());
        Object value = super.deserialize(json, context);
        if (isSuspect && value != null && !writesNumber(value, types)) {
            throw refusal(type);
        }
        return value;
    }

    /** Digits in a text may be the name of a constant, or match a pattern. Otherwise Jackson reads them as a number, too. */
    private boolean isNumber(JsonParser json) {
        JsonToken token = json.currentToken();
        return token == JsonToken.VALUE_STRING
                ? !hasPattern
                        && !type.isEnum()
                        && NUMBER.matcher(json.getString()).matches()
                : token != null && token.isNumeric();
    }

    private static boolean writesNumber(Object value, JsonTypes types) {
        return WRITTEN_NUMBER.matcher(types.mapper().writeValueAsString(value)).matches();
    }

    private static JsonFailure refusal(Class<?> type) {
        return Narrowing.refusal("a number where the class has the type " + type.getSimpleName());
    }
}
