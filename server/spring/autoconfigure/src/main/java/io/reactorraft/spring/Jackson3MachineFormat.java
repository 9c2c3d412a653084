package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.module.SimpleModule;

/** What a {@link JsonMachine} adds to a mapper of Jackson 3: the type ids of {@link SealedTypes}, and sets that keep their order. */
final class Jackson3MachineFormat extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = SealedTypes.PROPERTY)
    private interface WithId {}

    /** Returns a mapper with this format. It overrides Jackson's own detection of sealed subtypes, which assigns different type ids. */
    static JsonMapper addTo(JsonMapper mapper) {
        JsonMapper.Builder builder = mapper.rebuild();
        return builder.annotationIntrospector(AnnotationIntrospectorPair.create(
                        new Jackson3MachineFormat(), builder.annotationIntrospector()))
                .addModule(new SimpleModule(Jackson3MachineFormat.class.getName())
                        .addAbstractTypeMapping(Set.class, LinkedHashSet.class))
                .build();
    }

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated type) {
        return needsId(type) ? JsonTypeInfo.Value.from(WithId.class.getAnnotation(JsonTypeInfo.class)) : null;
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated type) {
        return needsId(type)
                ? SealedTypes.byId(type.getRawType()).entrySet().stream()
                        .map(each -> new NamedType(each.getValue(), each.getKey()))
                        .toList()
                : null;
    }

    /**
     * Whether the type needs an automatic type id. Checks Jackson's view of the class too, because only that includes mix-in annotations.
     */
    private static boolean needsId(Annotated type) {
        return type instanceof AnnotatedClass
                && !type.hasAnnotation(JsonTypeInfo.class)
                && SealedTypes.needsId(type.getRawType());
    }
}
