package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.Reflection;
import java.lang.annotation.Annotation;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.AnnotatedMember;

/**
 * Refuses a stored number where a time or an enum is expected, unless that property is written as a number. The number then stems from
 * another type, and Jackson would guess its meaning: after a {@code long} of milliseconds has become an {@code Instant}, it reads seconds.
 * For the same reason, it refuses an integer where the property is written as seconds with a fraction.
 */
final class NumberGuard extends DelegatingDeserializer {
    private static final Set<Class<?>> OF_SECONDS =
            Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class, Duration.class);

    /** Jackson's own timestamp, which no {@code long} or {@code double} looks like. Up to release 0.2, a setting of Spring Boot chose it. */
    private static final Pattern TIMESTAMP = Pattern.compile("-?\\d+\\.\\d{9}|0\\.0|0E-9");

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");

    private static final Pattern INTEGER = Pattern.compile("-?\\d+");

    /** JSON that is a number, or a text with a number. */
    private static final Pattern WRITTEN_NUMBER = Pattern.compile("\"?" + NUMBER + "\"?");

    private final Class<?> type;
    private final JsonTypes types;
    private final JsonFormat.Value format;

    /** {@code types} tells how the mapper writes values, and {@code format} how the property differs from that. */
    NumberGuard(ValueDeserializer<?> reader, Class<?> type, JsonTypes types, JsonFormat.Value format) {
        super(reader);
        this.type = type;
        this.types = types;
        this.format = format;
    }

    /**
     * The number of a year or a month has only one meaning, and the default mapper of Spring Boot 4 wrote it. A {@code Date} or a
     * {@code Calendar} is always read from milliseconds.
     */
    static boolean concerns(Class<?> type) {
        return OF_SECONDS.contains(type) || type == LocalDate.class || (type.isEnum() && type != Month.class);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
        return new NumberGuard(reader, type, types, format);
    }

    @Override
    public ValueDeserializer<?> createContextual(DeserializationContext context, BeanProperty property) {
        ValueDeserializer<?> reader =
                context.handleSecondaryContextualization(_delegatee, property, context.constructType(type));
        JsonFormat.Value written = findFormatOverrides(context, property, type);
        if (property != null) {
            if (property.getAnnotation(JsonSerialize.class) != null || ofBuilt(property, JsonSerialize.class) != null) {
                return reader;
            }
            JsonFormat ofValue = ofBuilt(property, JsonFormat.class);
            written = ofValue == null ? written : written.withOverrides(JsonFormat.Value.from(ofValue));
        }
        return new NumberGuard(reader, type, types, written);
    }

    /** A builder reads the property, but the class that it builds says how the property is written. */
    private <A extends Annotation> @Nullable A ofBuilt(BeanProperty property, Class<A> annotation) {
        AnnotatedMember member = property.getMember();
        return member == null
                ? null
                : Reflection.methods(member.getDeclaringClass())
                        .filter(method -> method.getName().equals("build") && method.getParameterCount() == 0)
                        .flatMap(build -> types.members(build.getReturnType(), property.getName()))
                        .map(each -> each.getAnnotation(annotation))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
        String number = isNumber(json) ? json.getString() : null;
        Object value = super.deserialize(json, context);
        if (number != null && value != null && !mayHaveWritten(number, value)) {
            throw Narrowing.refusal("a number where the class has the type " + type.getSimpleName());
        }
        return value;
    }

    private boolean mayHaveWritten(String number, Object value) {
        if (OF_SECONDS.contains(type) && TIMESTAMP.matcher(number).matches()) {
            return true;
        }
        boolean isInteger = INTEGER.matcher(number).matches();
        if (format.getShape().isNumeric() || format.getShape() == JsonFormat.Shape.ARRAY) {
            return !(isInteger && hasFraction());
        }
        String written = types.mapper().writeValueAsString(value);
        return WRITTEN_NUMBER.matcher(written).matches() && !(isInteger && written.contains(".") && hasFraction());
    }

    /** Whether Jackson writes this property's timestamps as seconds with a fraction. A pattern is the unit of a duration. */
    private boolean hasFraction() {
        if (!OF_SECONDS.contains(type) || format.hasPattern() || format.getShape() == JsonFormat.Shape.NUMBER_INT) {
            return false;
        }
        return format.getShape() == JsonFormat.Shape.NUMBER_FLOAT
                || Objects.requireNonNullElse(
                        format.getFeature(JsonFormat.Feature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS),
                        types.mapper()
                                .serializationConfig()
                                .isEnabled(DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS));
    }

    /** Digits in a text may be the name of a constant, or match a pattern. Otherwise Jackson reads them as a number, too. */
    private boolean isNumber(JsonParser json) {
        JsonToken token = json.currentToken();
        return token == JsonToken.VALUE_STRING
                ? !format.hasPattern()
                        && !type.isEnum()
                        && NUMBER.matcher(json.getString()).matches()
                : token != null && token.isNumeric();
    }
}
