package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import io.reactorraft.spring.internal.json.Dialect;
import io.reactorraft.spring.internal.json.JsonBinding;
import io.reactorraft.spring.internal.json.JsonFailure;
import io.reactorraft.spring.internal.json.JsonMapping;
import io.reactorraft.spring.internal.json.JsonTypes;
import io.reactorraft.spring.internal.json.ReadLimits;
import java.lang.reflect.Type;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.ConstructorDetector;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** A mapper of Jackson 3. */
final class Jackson3Mapping implements JsonMapping {
    private final JsonMapper mapper;
    private final Supplier<JsonMapper> trees;

    Jackson3Mapping(JsonMapper mapper) {
        this.mapper = mapper;
        this.trees = SingletonSupplier.of(() -> Jackson3Format.forTrees(mapper));
    }

    @Override
    public JsonMapping in(Dialect dialect) {
        JsonMapper.Builder copy = mapper.rebuild();
        copy.annotationIntrospector(new Jackson3Annotations(copy.annotationIntrospector(), dialect))
                .addModule(new Jackson3Module(dialect, types(), trees));
        if (dialect.isExact()) {
            ConstructorDetector constructors = mapper.deserializationConfig().getConstructorDetector();
            copy.enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                    .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                    .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                    // The rest is as in Jackson 2, so that an entry that Jackson 2 wrote keeps its meaning.
                    .constructorDetector(constructors.withAllowImplicitWithDefaultConstructor(false))
                    .changeDefaultVisibility(visible -> visible.withCreatorVisibility(JsonAutoDetect.Visibility.ANY));
        }
        return new Jackson3Mapping(copy.build());
    }

    @Override
    public <T> JsonBinding<T> bind(Type type) {
        return new Binding<>(mapper.constructType(type));
    }

    @Override
    public JsonTypes types() {
        return new Jackson3Types(mapper);
    }

    private final class Binding<T> implements JsonBinding<T> {
        private final ObjectWriter writer;
        private final ObjectReader ignoring;
        private final ObjectReader refusing;

        Binding(JavaType type) {
            this.writer = mapper.writerFor(type);
            this.ignoring = mapper.readerFor(type);
            this.refusing = ignoring.withAttribute(Surplus.class, Surplus.REFUSE)
                    .without(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                    .withoutFeatures(
                            EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL,
                            EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE);
        }

        @Override
        public byte[] write(T value) {
            return call("written", () -> writer.writeValueAsBytes(value));
        }

        @Override
        public T read(byte[] json, Surplus surplus) {
            return call("read", () -> (surplus == Surplus.REFUSE ? refusing : ignoring).readValue(json));
        }

        @Override
        public T read(String json, Surplus surplus) {
            return call("read", () -> (surplus == Surplus.REFUSE ? refusing : ignoring).readValue(json));
        }

        @Override
        public @Nullable Object readTree(byte[] json) {
            return call("read", () -> trees.get().readValue(json, Object.class));
        }

        @Override
        public byte[] writeTree(@Nullable Object tree) {
            return call("written", () -> trees.get().writeValueAsBytes(tree));
        }
    }

    private static <V> V call(String verb, Supplier<V> call) {
        try {
            return call.get();
        } catch (JacksonException failure) {
            String path = failure.getPath().stream()
                    .map(step -> JsonFailure.step(step.from(), step.getPropertyName()))
                    .collect(Collectors.joining());
            boolean isLimit = ReadLimits.isCausedBy(failure, StreamConstraintsException.class);
            throw new JsonFailure("cannot be " + verb + " as JSON: " + failure.getMessage(), path, isLimit, failure);
        }
    }
}
