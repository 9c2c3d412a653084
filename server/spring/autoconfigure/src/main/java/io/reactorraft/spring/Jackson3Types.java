package io.reactorraft.spring;

import io.reactorraft.spring.internal.json.JsonTypes;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonTypeIdResolver;
import tools.jackson.databind.annotation.JsonTypeResolver;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;
import tools.jackson.databind.ser.jackson.JsonValueSerializer;

/** Asks a mapper of Jackson 3 about types. */
record Jackson3Types(JsonMapper mapper) implements JsonTypes {

    @Override
    public JavaType resolve(Type type) {
        return mapper.constructType(type);
    }

    @Override
    public Class<?> classOf(Type type) {
        return resolve(type).getRawClass();
    }

    @Override
    public List<Type> parameters(Type type) {
        JavaType resolved = resolve(type);
        return Stream.<Type>concat(
                        Stream.of(resolved.getKeyType(), resolved.getContentType()),
                        resolved.getBindings().getTypeParameters().stream())
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public @Nullable Type keyOf(Type type) {
        return resolve(type).getKeyType();
    }

    @Override
    public @Nullable Type contentOf(Type type) {
        return resolve(type).getContentType();
    }

    @Override
    public boolean readsKey(Type type) {
        try {
            return mapper._deserializationContext().findKeyDeserializer(resolve(type), null) != null;
        } catch (DatabindException none) {
            return false;
        }
    }

    @Override
    public boolean hasTypeId(Type type) {
        return mapper._deserializationContext().findTypeDeserializer(resolve(type)) != null;
    }

    @Override
    public @Nullable Annotation annotation(Type type, Class<? extends Annotation> annotation) {
        return introspect(type).getClassInfo().getAnnotation(annotation);
    }

    @Override
    public boolean hasMixIn(Class<?> type) {
        return mapper.deserializationConfig().findMixInClassFor(type) != null;
    }

    private BeanDescription introspect(Type type) {
        return mapper._deserializationContext().introspectBeanDescription(resolve(type));
    }

    @Override
    public Reading reading(Type type) {
        JavaType resolved = resolve(type);
        DeserializationConfig config = mapper.deserializationConfig();
        DeserializationContext context = mapper._deserializationContext();
        Object reader = context.findNonContextualValueDeserializer(resolved);
        while (reader instanceof DelegatingDeserializer wrapper) {
            reader = wrapper.getDelegatee();
        }
        List<Part> properties = new ArrayList<>();
        // Both sources are needed: only the deserializer lists a builder's properties, and only the bean description
        // lists unwrapped or derived properties.
        Reading.Kind kind = reader instanceof AbstractDeserializer ? Reading.Kind.ABSTRACT : Reading.Kind.OTHER;
        if (reader instanceof BeanDeserializerBase beans) {
            ValueInstantiator creator = beans.getValueInstantiator();
            kind = creator.canCreateUsingDefault() || creator.canCreateFromObjectWith()
                    ? Reading.Kind.BY_PROPERTIES
                    : creator.canInstantiate() || creator.canCreateFromBigDecimal() || creator.canCreateFromBigInteger()
                            ? Reading.Kind.OTHER
                            : Reading.Kind.WITHOUT_CONSTRUCTOR;
            beans.properties()
                    .forEachRemaining(each -> properties.add(part(each.getName(), each.getType(), each.getMember())));
        }
        for (Part each : declared(type)) {
            String name = each.name().replace(UNWRAPPED, "").replace(DERIVED, "");
            if (properties.stream().noneMatch(read -> read.name().equals(name))) {
                properties.add(each);
            }
        }
        AnnotatedClass self = introspect(type).getClassInfo();
        List<Subtype> subtypes = subtypes(config.getSubtypeResolver().collectAndResolveSubtypesByTypeId(config, self));
        return new Reading(
                reader.getClass(),
                kind,
                new Part("", type, self.getRawType(), self::getAnnotation, subtypes),
                properties);
    }

    @Override
    public List<Part> declared(Type type) {
        return resolve(type).isContainerType()
                ? List.of()
                : introspect(type).findProperties().stream()
                        .filter(each -> each.getPrimaryMember() != null)
                        .map(each -> part(
                                each.getName() + (each.couldDeserialize() ? UNWRAPPED : DERIVED),
                                each.getPrimaryType(),
                                each.getPrimaryMember()))
                        .toList();
    }

    private Part part(String name, JavaType type, @Nullable AnnotatedMember member) {
        JavaType base = Objects.requireNonNullElse(type.getContentType(), type);
        if (member == null) {
            return new Part(name, type, base.getRawClass(), annotation -> null, List.of());
        }
        DeserializationConfig config = mapper.deserializationConfig();
        List<Subtype> subtypes =
                subtypes(config.getSubtypeResolver().collectAndResolveSubtypesByTypeId(config, member, base));
        return new Part(name, type, base.getRawClass(), member::getAnnotation, subtypes);
    }

    private static List<Subtype> subtypes(Collection<NamedType> named) {
        return named.stream()
                .map(each -> new Subtype(each.getType(), each.getName()))
                .toList();
    }

    @Override
    public boolean hasOwnWriter(Class<?> type) {
        try {
            Object writer = mapper._serializationContext().findValueSerializer(type);
            return !(writer instanceof BeanSerializerBase
                    || writer instanceof UnknownSerializer
                    || writer instanceof JsonValueSerializer);
        } catch (DatabindException none) {
            return false;
        }
    }

    @Override
    public List<Class<? extends Annotation>> ownAnnotations() {
        return List.of(JsonDeserialize.class, JsonTypeIdResolver.class, JsonTypeResolver.class);
    }
}
