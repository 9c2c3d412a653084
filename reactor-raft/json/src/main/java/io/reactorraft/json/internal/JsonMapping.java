package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import io.reactorraft.json.internal.types.JsonTypes;
import java.lang.reflect.Type;
import java.util.function.Supplier;
import tools.jackson.databind.cfg.ConstructorDetector;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A mapper, with a plain one of the same syntax for trees.
 *
 * <p><b>Threads.</b> Any.
 */
final class JsonMapping {
    private final JsonMapper mapper;
    private final Supplier<JsonMapper> trees;
    private final boolean hasExactNodes;

    JsonMapping(JsonMapper mapper) {
        this(mapper, new Lazy<>(() -> DefaultMappers.forTrees(mapper)), false);
    }

    private JsonMapping(JsonMapper mapper, Supplier<JsonMapper> trees, boolean hasExactNodes) {
        this.mapper = mapper;
        this.trees = trees;
        this.hasExactNodes = hasExactNodes;
    }

    /** Only rows are read with {@link ExactNodes}, because members of all releases must read a command alike. */
    JsonMapping forRows() {
        return new JsonMapping(mapper, trees, true);
    }

    /** Returns a copy with what the codecs add. */
    JsonMapping in(Dialect dialect) {
        JsonMapper.Builder copy = mapper.rebuild();
        copy.annotationIntrospector(new StoredAnnotations(copy.annotationIntrospector(), dialect))
                .addModule(new StoredModule(dialect, types(), trees));
        if (dialect.isExact()) {
            copy.enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                    .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                    .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
        }
        if (dialect.createsAsJackson2()) {
            ConstructorDetector constructors = mapper.deserializationConfig().getConstructorDetector();
            copy.constructorDetector(constructors.withAllowImplicitWithDefaultConstructor(false))
                    .changeDefaultVisibility(visible -> visible.withCreatorVisibility(JsonAutoDetect.Visibility.ANY));
        }
        return new JsonMapping(copy.build());
    }

    <T> JsonBinding<T> bind(Type type) {
        return new JsonBinding<>(mapper, mapper.constructType(type), trees, hasExactNodes);
    }

    JsonTypes types() {
        return new JsonTypes(mapper);
    }
}
