package io.reactorraft.json.internal.types;

import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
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

/**
 * What a mapper knows about types. A method fails if Jackson cannot handle the type.
 *
 * <p><b>Threads.</b> Any.
 */
public record JsonTypes(JsonMapper mapper) {
    private static final Pattern PLATFORM =
            Pattern.compile("(java|javax|jdk|sun|kotlin|com\\.fasterxml\\.jackson|tools\\.jackson)\\..*");

    /** Ends the name of a property that the deserializer does not list, although it is read. */
    public static final String UNWRAPPED = " unwrapped";

    /** Ends the name of a property that is written, but not read. */
    public static final String DERIVED = " derived";

    /** The annotations with which an application takes over how a value is read. */
    public static final List<Class<? extends Annotation>> CUSTOMIZING =
            List.of(JsonDeserialize.class, JsonTypeIdResolver.class, JsonTypeResolver.class);

    /** Whether the class is a primitive or belongs to the JDK, Kotlin or Jackson, and so is the same in every release of an application. */
    public static boolean isOfPlatform(Class<?> type) {
        return type.isPrimitive() || PLATFORM.matcher(type.getName()).matches();
    }

    /** Jackson's own form of the type, which is equal for equal types. */
    public JavaType resolve(Type type) {
        return mapper.constructType(type);
    }

    public Class<?> classOf(Type type) {
        return resolve(type).getRawClass();
    }

    /** Returns the key type and element type of a container type, and the type arguments. */
    public List<Type> parameters(Type type) {
        JavaType resolved = resolve(type);
        return Stream.<Type>concat(
                        Stream.of(resolved.getKeyType(), resolved.getContentType()),
                        resolved.getBindings().getTypeParameters().stream())
                .filter(Objects::nonNull)
                .toList();
    }

    /** Null unless the type is a map. */
    @Nullable
    public Type keyOf(Type type) {
        return resolve(type).getKeyType();
    }

    /** Null unless the type is a container, such as a list or an optional. */
    @Nullable
    public Type contentOf(Type type) {
        return resolve(type).getContentType();
    }

    /** Whether the type can be read from the key of a map. */
    public boolean readsKey(Type type) {
        try {
            return mapper._deserializationContext().findKeyDeserializer(resolve(type), null) != null;
        } catch (DatabindException none) {
            return false;
        }
    }

    /** Whether the JSON of a value that is declared as this type names its class. */
    public boolean hasTypeId(Type type) {
        return mapper._deserializationContext().findTypeDeserializer(resolve(type)) != null;
    }

    /** Finds an annotation of the class, also one that is inherited or mixed in. */
    @Nullable
    public Annotation annotation(Type type, Class<? extends Annotation> annotation) {
        return introspect(type).getClassInfo().getAnnotation(annotation);
    }

    /** The member that has the annotations of this property, if the class has such a property. */
    public Stream<AnnotatedMember> members(Class<?> type, String property) {
        return introspect(type).findProperties().stream()
                .filter(each -> each.getName().equals(property))
                .flatMap(each -> Stream.ofNullable(each.getPrimaryMember()));
    }

    public boolean hasMixIn(Class<?> type) {
        return mapper.deserializationConfig().findMixInClassFor(type) != null;
    }

    private BeanDescription introspect(Type type) {
        return mapper._deserializationContext().introspectBeanDescription(resolve(type));
    }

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

    /** The properties that the class declares. Unlike {@link #reading}, this works even if one of them cannot be read. */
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

    /** Whether the class has a serializer that was made for it. */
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

    /**
     * How a class is read.
     *
     * @param reader the class of its deserializer
     * @param self the class itself, without a name
     */
    public record Reading(Class<?> reader, Kind kind, Part self, List<Part> properties) {
        /** How Jackson creates a value. */
        public enum Kind {
            BY_PROPERTIES,
            WITHOUT_CONSTRUCTOR,
            ABSTRACT,
            /** From a string or a number, for example, or by a deserializer of its own. */
            OTHER
        }
    }

    /**
     * A class or a property.
     *
     * @param base the class that the subtypes extend, which for a container is that of its contents
     * @param annotations finds an annotation, also one that is inherited or mixed in
     */
    public record Part(
            String name,
            Type type,
            Class<?> base,
            Function<Class<? extends Annotation>, @Nullable Annotation> annotations,
            List<Subtype> subtypes) {}

    /** A subtype, with the type id that was given to it, if any. */
    public record Subtype(Class<?> type, @Nullable String id) {}
}
