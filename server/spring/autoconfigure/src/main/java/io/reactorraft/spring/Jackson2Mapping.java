package io.reactorraft.spring;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.reactorraft.spring.internal.json.Dialect;
import io.reactorraft.spring.internal.json.JsonBinding;
import io.reactorraft.spring.internal.json.JsonFailure;
import io.reactorraft.spring.internal.json.JsonMapping;
import io.reactorraft.spring.internal.json.JsonTypes;
import io.reactorraft.spring.internal.json.ReadLimits;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** A mapper of Jackson 2. */
final class Jackson2Mapping implements JsonMapping {
    private final ObjectMapper mapper;
    private final Supplier<ObjectMapper> trees;

    Jackson2Mapping(ObjectMapper mapper) {
        this.mapper = mapper;
        this.trees = SingletonSupplier.of(() -> Jackson2Format.forTrees(mapper));
    }

    @Override
    public JsonMapping in(Dialect dialect) {
        ObjectMapper copy = new Copy(mapper)
                .setAnnotationIntrospectors(
                        new Jackson2Annotations(mapper.getSerializationConfig().getAnnotationIntrospector(), dialect),
                        new Jackson2Annotations(
                                mapper.getDeserializationConfig().getAnnotationIntrospector(), dialect))
                .registerModule(new Jackson2Module(dialect, types(), trees));
        if (dialect.isExact()) {
            copy.enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                    .disable(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                    .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
        }
        return new Jackson2Mapping(copy);
    }

    @Override
    public <T> JsonBinding<T> bind(Type type) {
        return new Binding<>(mapper.constructType(type));
    }

    @Override
    public JsonTypes types() {
        return new Jackson2Types(mapper);
    }

    private final class Binding<T> implements JsonBinding<T> {
        private final ObjectWriter writer;
        private final ObjectReader ignoring;
        private final ObjectReader refusing;

        Binding(JavaType type) {
            this.writer = mapper.writerFor(type);
            this.ignoring = mapper.readerFor(type);
            this.refusing = ignoring.withAttribute(Surplus.class, Surplus.REFUSE)
                    .withoutFeatures(
                            DeserializationFeature.ACCEPT_FLOAT_AS_INT,
                            DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL,
                            DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE);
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

    /** {@link ObjectMapper#copy} fails for a subclass of the application. */
    private static final class Copy extends ObjectMapper {
        private static final long serialVersionUID = 1;

        Copy(ObjectMapper original) {
            super(original);
        }
    }

    private interface Call<V> {
        V run() throws IOException;
    }

    private static <V> V call(String verb, Call<V> call) {
        try {
            return call.run();
        } catch (IOException failure) {
            String path = failure instanceof JsonMappingException located
                    ? located.getPath().stream()
                            .map(step -> JsonFailure.step(step.getFrom(), step.getFieldName()))
                            .collect(Collectors.joining())
                    : "";
            boolean isLimit = ReadLimits.isCausedBy(failure, StreamConstraintsException.class);
            throw new JsonFailure("cannot be " + verb + " as JSON: " + failure.getMessage(), path, isLimit, failure);
        }
    }
}
