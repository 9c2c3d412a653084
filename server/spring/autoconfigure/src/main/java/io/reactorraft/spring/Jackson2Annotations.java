package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import io.reactorraft.spring.internal.json.Dialect;
import io.reactorraft.spring.internal.json.SealedTypes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How the codecs see a class in Jackson 2: without its helper getters, and for a {@link JsonMachine} with the ids of sealed types. */
final class Jackson2Annotations extends AnnotationIntrospectorPair {
    private static final long serialVersionUID = 1;

    private final boolean ofMachine;
    private final boolean isExact;

    Jackson2Annotations(AnnotationIntrospector given, Dialect dialect) {
        super(given, NopAnnotationIntrospector.instance);
        this.ofMachine = dialect.ofMachine();
        this.isExact = dialect.isExact();
    }

    /** A helper gets a property of its own, or ignoring {@code getEmail()} would also ignore the component {@code email}. */
    @Override
    public @Nullable String findImplicitPropertyName(AnnotatedMember member) {
        return isHelper(member) ? member.getName() + "()" : super.findImplicitPropertyName(member);
    }

    @Override
    public boolean hasIgnoreMarker(AnnotatedMember member) {
        return isHelper(member) || super.hasIgnoreMarker(member);
    }

    private static boolean isHelper(AnnotatedMember member) {
        return member instanceof AnnotatedMethod method
                && StoredClasses.isHelper(method.getDeclaringClass(), method.getAnnotated(), method::hasAnnotation);
    }

    @Override
    public JsonIgnoreProperties.@Nullable Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated target) {
        return UnknownProperties.ignorals(
                super.findPropertyIgnoralByName(config, target),
                target instanceof AnnotatedMember member && config instanceof DeserializationConfig
                        ? readBy(member)
                        : null,
                target.hasAnnotation(JsonTypeInfo.class),
                isExact);
    }

    /** The class of the property, or of its elements. */
    private static Class<?> readBy(AnnotatedMember member) {
        JavaType type = member instanceof AnnotatedMethod setter && setter.getParameterCount() == 1
                ? setter.getParameterType(0)
                : member.getType();
        while (type.getContentType() != null) {
            type = type.getContentType();
        }
        return type.getRawClass();
    }

    /** On a property, {@code @JsonIncludeProperties} would drop all other data below it. */
    @Override
    public JsonIncludeProperties.@Nullable Value findPropertyInclusionByName(MapperConfig<?> config, Annotated target) {
        return target instanceof AnnotatedMember && config instanceof DeserializationConfig
                ? JsonIncludeProperties.Value.all()
                : super.findPropertyInclusionByName(config, target);
    }

    @Override
    public @Nullable TypeResolverBuilder<?> findTypeResolver(
            MapperConfig<?> config, AnnotatedClass type, JavaType base) {
        TypeResolverBuilder<?> given = super.findTypeResolver(config, type, base);
        return given == null && needsId(type)
                ? new StdTypeResolverBuilder()
                        .init(JsonTypeInfo.Id.NAME, null)
                        .inclusion(JsonTypeInfo.As.PROPERTY)
                        .typeProperty(SealedTypes.PROPERTY)
                : given;
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(Annotated type) {
        List<NamedType> given = super.findSubtypes(type);
        if (!needsId(type)) {
            return given;
        }
        List<NamedType> all = new ArrayList<>(given == null ? List.of() : given);
        SealedTypes.byId(type.getRawType()).forEach((id, subtype) -> all.add(new NamedType(subtype, id)));
        return all;
    }

    /** Checks Jackson's view of the class too, because only that includes mix-in annotations. */
    private boolean needsId(Annotated type) {
        return ofMachine
                && type instanceof AnnotatedClass
                && !type.hasAnnotation(JsonTypeInfo.class)
                && SealedTypes.needsId(type.getRawType());
    }
}
