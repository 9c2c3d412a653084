package io.reactorraft.spring;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.PropertyNamingStrategy;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.reactorraft.spring.internal.json.Jackson2FieldNames;
import io.reactorraft.spring.internal.json.JsonMapping;
import io.reactorraft.spring.internal.json.ReadLimits;
import io.reactorraft.spring.internal.json.StoredJson;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * Configures Jackson 2 for the JSON format of values in the log. {@link Jackson3Format} writes the same bytes, and
 * reads them alike.
 */
final class Jackson2Format {
    private Jackson2Format() {}

    /** Returns the starter's own mappers. If the naming strategy is null, properties keep their Java names. */
    static StoredFormat.Source source(@Nullable PropertyNamingStrategy names, boolean isChosen) {
        return new StoredFormat.Source(
                new Jackson2Mapping(mapper(names)), SingletonSupplier.of(() -> fallbacks(names)), isChosen, true);
    }

    /**
     * Returns fallback mappers for JSON that the main mapper cannot read. They have no length limits. The first uses the given naming
     * strategy, and the others use Jackson's built-in strategies.
     */
    private static List<JsonMapping> fallbacks(@Nullable PropertyNamingStrategy names) {
        return Stream.of(
                        names,
                        PropertyNamingStrategies.LOWER_CAMEL_CASE,
                        PropertyNamingStrategies.SNAKE_CASE,
                        PropertyNamingStrategies.UPPER_SNAKE_CASE,
                        PropertyNamingStrategies.UPPER_CAMEL_CASE,
                        PropertyNamingStrategies.LOWER_CASE,
                        PropertyNamingStrategies.KEBAB_CASE,
                        PropertyNamingStrategies.LOWER_DOT_CASE)
                .<JsonMapping>map(each -> new Jackson2Mapping(mapper(withoutLengthLimits(), each)))
                .toList();
    }

    /** The keys of maps are names to Jackson. Interning them would cost more than the rest of the reading. */
    private static ObjectMapper mapper(@Nullable PropertyNamingStrategy names) {
        return mapper(
                JsonMapper.builder(JsonFactory.builder()
                        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                        .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
                        .build()),
                names);
    }

    /** Returns a mapper for raw JSON trees. It has the given mapper's syntax and limits, but not its settings, which could alter values. */
    static ObjectMapper forTrees(ObjectMapper mapper) {
        return new ObjectMapper(mapper.getFactory().copy()).enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
    }

    private static JsonMapper.Builder withoutLengthLimits() {
        StreamReadConstraints.Builder limits = StreamReadConstraints.builder()
                .maxStringLength(Integer.MAX_VALUE)
                .maxNumberLength(Integer.MAX_VALUE)
                .maxNameLength(Integer.MAX_VALUE)
                .maxNestingDepth(ReadLimits.MAX_DEPTH);
        return JsonMapper.builder(JsonFactory.builder()
                .streamReadConstraints(limits.build())
                .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                .build());
    }

    private static ObjectMapper mapper(JsonMapper.Builder builder, @Nullable PropertyNamingStrategy names) {
        return Jackson2FieldNames.applyTo(builder)
                .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .disable(MapperFeature.SORT_CREATOR_PROPERTIES_FIRST)
                .enable(MapperFeature.USE_STD_BEAN_NAMING)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .propertyNamingStrategy(names)
                .annotationIntrospector(new Names())
                .addHandler(new FormerFormats())
                .addModules(ObjectMapper.findModules(ObjectMapper.class.getClassLoader()).stream()
                        .filter(module -> StoredJson.isForTypes(module.getClass()))
                        .toList())
                .build();
    }

    private static final class Names extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public List<PropertyName> findPropertyAliases(Annotated member) {
            List<PropertyName> given = super.findPropertyAliases(member);
            String former = member instanceof AnnotatedMethod ? StoredJson.formerName(member.getName()) : null;
            return former == null || given != null ? given : List.of(PropertyName.construct(former));
        }
    }

    /** Reads what the mappers of Spring Boot 3.5 and 4 wrote by default. */
    private static final class FormerFormats extends DeserializationProblemHandler {
        @Override
        public @Nullable Object handleWeirdStringValue(
                DeserializationContext context, Class<?> type, String value, String failure) {
            return orNotHandled(StoredJson.constant(type, value));
        }

        @Override
        public @Nullable Object handleWeirdKey(
                DeserializationContext context, Class<?> type, String value, String failure) {
            return orNotHandled(StoredJson.constant(type, value));
        }

        @Override
        public @Nullable Object handleWeirdNumberValue(
                DeserializationContext context, Class<?> type, Number value, String failure) {
            return orNotHandled(StoredJson.constant(type, value));
        }

        private static Object orNotHandled(@Nullable Object constant) {
            return constant == null ? NOT_HANDLED : constant;
        }
    }
}
