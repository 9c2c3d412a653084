package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.reactorraft.json.internal.types.SealedTypes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.jsontype.NamedType;

/** How the codecs see a class: without its helper getters, and for a state machine or a table with the ids of sealed types. */
final class StoredAnnotations extends AnnotationIntrospectorPair {
    private static final long serialVersionUID = 1;

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = SealedTypes.PROPERTY)
    private interface WithId {}

    private final boolean ofMachine;
    private final boolean isExact;

    StoredAnnotations(AnnotationIntrospector given, Dialect dialect) {
        super(given, NopAnnotationIntrospector.instance);
        this.ofMachine = dialect.ofMachine();
        this.isExact = dialect.isExact();
    }

    /** A helper gets a property of its own, or ignoring {@code getEmail()} would also ignore the component {@code email}. */
    @Override
    public @Nullable String findImplicitPropertyName(MapperConfig<?> config, AnnotatedMember member) {
        return isHelper(member) ? member.getName() + "()" : super.findImplicitPropertyName(config, member);
    }

    @Override
    public boolean hasIgnoreMarker(MapperConfig<?> config, AnnotatedMember member) {
        return isHelper(member) || super.hasIgnoreMarker(config, member);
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
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated type) {
        return needsId(type)
                ? JsonTypeInfo.Value.from(WithId.class.getAnnotation(JsonTypeInfo.class))
                : super.findPolymorphicTypeInfo(config, type);
    }

    /** These ids come first, because Jackson's own detection of sealed subtypes assigns other ones. */
    @Override
    public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated type) {
        List<NamedType> given = super.findSubtypes(config, type);
        if (!needsId(type)) {
            return given;
        }
        List<NamedType> all = new ArrayList<>();
        SealedTypes.byId(type.getRawType()).forEach((id, subtype) -> all.add(new NamedType(subtype, id)));
        all.addAll(given == null ? List.of() : given);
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
