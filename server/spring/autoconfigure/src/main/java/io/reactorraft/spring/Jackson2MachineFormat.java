package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a {@link JsonMachine} adds to a mapper of Jackson 2: the type ids of {@link SealedTypes}, and sets that keep their order. */
final class Jackson2MachineFormat extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    static ObjectMapper addTo(ObjectMapper mapper) {
        return mapper.copy()
                .registerModule(
                        new SimpleModule(Jackson2MachineFormat.class.getName()) {
                            @Override
                            public void setupModule(SetupContext context) {
                                super.setupModule(context);
                                context.appendAnnotationIntrospector(new Jackson2MachineFormat());
                            }
                        }.addAbstractTypeMapping(Set.class, LinkedHashSet.class));
    }

    @Override
    public @Nullable TypeResolverBuilder<?> findTypeResolver(
            MapperConfig<?> config, AnnotatedClass type, JavaType base) {
        return needsId(type)
                ? new StdTypeResolverBuilder()
                        .init(JsonTypeInfo.Id.NAME, null)
                        .inclusion(JsonTypeInfo.As.PROPERTY)
                        .typeProperty(SealedTypes.PROPERTY)
                : null;
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(Annotated type) {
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
