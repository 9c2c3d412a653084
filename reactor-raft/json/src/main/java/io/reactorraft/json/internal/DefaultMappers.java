package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.Month;
import java.time.Year;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.PropertyNamingStrategy;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** The default format. It has the bytes that Jackson 2 wrote for earlier releases, and reads them alike. */
final class DefaultMappers {
    /** The deepest nesting that a codec reads. Parsers recurse, so this limit stays when the others are lifted. */
    private static final int MAX_DEPTH = 1_000;

    private static final JsonFormat.Value TEXT = JsonFormat.Value.forShape(JsonFormat.Shape.STRING);

    private DefaultMappers() {}

    /** If the naming strategy is null, properties keep their Java names. */
    static StoredFormat.Source source(@Nullable PropertyNamingStrategy names) {
        return new StoredFormat.Source(new JsonMapping(mapper(names)), new Lazy<>(() -> fallbacks(names)), true);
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
                .<JsonMapping>map(each -> new JsonMapping(mapper(withoutLengthLimits(), each)))
                .toList();
    }

    /** The keys of maps are names to Jackson. Interning them would cost more than the rest of the reading. */
    private static JsonMapper mapper(@Nullable PropertyNamingStrategy names) {
        return mapper(
                JsonMapper.builder(JsonFactory.builderWithJackson2Defaults()
                                .disable(JsonFactory.Feature.INTERN_PROPERTY_NAMES)
                                .streamWriteConstraints(StreamWriteConstraints.builder()
                                        .maxNestingDepth(MAX_DEPTH)
                                        .build())
                                .build())
                        .configureForJackson2(),
                names);
    }

    /** Returns a mapper for raw JSON trees. It has the given mapper's syntax and limits, but not its settings, which could alter values. */
    static JsonMapper forTrees(JsonMapper mapper) {
        return JsonMapper.builder(mapper.tokenStreamFactory())
                .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS) // a migration reads a part of the JSON
                .build();
    }

    private static JsonMapper.Builder withoutLengthLimits() {
        StreamReadConstraints limits = StreamReadConstraints.builder()
                .maxStringLength(Integer.MAX_VALUE)
                .maxNumberLength(Integer.MAX_VALUE)
                .maxNameLength(Integer.MAX_VALUE)
                .maxNestingDepth(MAX_DEPTH)
                .build();
        return JsonMapper.builder(JsonFactory.builderWithJackson2Defaults()
                        .streamReadConstraints(limits)
                        .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                        .build())
                .configureForJackson2();
    }

    private static JsonMapper mapper(JsonMapper.Builder builder, @Nullable PropertyNamingStrategy names) {
        return builder.enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .disable(MapperFeature.SORT_CREATOR_PROPERTIES_FIRST)
                .enable(MapperFeature.DETECT_PARAMETER_NAMES)
                .enable(MapperFeature.FIX_FIELD_NAME_UPPER_CASE_PREFIX)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS, DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .enable(DateTimeFeature.ONE_BASED_MONTHS)
                .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .withConfigOverride(Year.class, year -> year.setFormat(TEXT))
                .accessorNaming(new DefaultAccessorNamingStrategy.Provider().withFirstCharAcceptance(true, true))
                .propertyNamingStrategy(names)
                .annotationIntrospector(new Names())
                .addHandler(new FormerFormats())
                .addModule(new SimpleModule()
                        .addSerializer(Locale.class, ToStringSerializer.instance)
                        .addDeserializer(Locale.class, new ValueDeserializer<>() {
                            @Override
                            public Locale deserialize(JsonParser json, DeserializationContext context) {
                                return StoredJson.locale(context.readValue(json, String.class));
                            }
                        })
                        .addSerializer(Month.class, ToStringSerializer.instance))
                .addModules(MapperBuilder.findModules(JsonMapper.class.getClassLoader()).stream()
                        .filter(module -> StoredJson.isForTypes(module.getClass()))
                        .toList())
                .build();
    }

    private static final class Names extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public List<PropertyName> findPropertyAliases(MapperConfig<?> config, Annotated member) {
            List<PropertyName> given = super.findPropertyAliases(config, member);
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
