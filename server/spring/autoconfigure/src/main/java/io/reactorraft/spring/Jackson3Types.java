package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonTypeIdResolver;
import tools.jackson.databind.annotation.JsonTypeResolver;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;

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
    public Reading reading(Type type) {
        JavaType resolved = resolve(type);
        DeserializationConfig config = mapper.deserializationConfig();
        DeserializationContext context = mapper._deserializationContext();
        BeanDescription bean = context.introspectBeanDescription(resolved);
        Object reader = context.findNonContextualValueDeserializer(resolved);
        List<Part> properties = new ArrayList<>();
        // Both sources are needed: only the deserializer lists a builder's properties, and only the bean description
        // lists unwrapped or derived properties.
        if (reader instanceof BeanDeserializerBase beans) {
            beans.properties()
                    .forEachRemaining(each -> properties.add(part(each.getName(), each.getType(), each.getMember())));
        }
        for (BeanPropertyDefinition each : bean.findProperties()) {
            if (each.getPrimaryMember() != null
                    && properties.stream().noneMatch(read -> read.name().equals(each.getName()))) {
                String use = each.couldDeserialize() ? " unwrapped" : " derived";
                properties.add(part(each.getName() + use, each.getPrimaryType(), each.getPrimaryMember()));
            }
        }
        AnnotatedClass self = bean.getClassInfo();
        List<Subtype> subtypes = subtypes(config.getSubtypeResolver().collectAndResolveSubtypesByTypeId(config, self));
        return new Reading(
                reader.getClass(), new Part("", type, self.getRawType(), self::getAnnotation, subtypes), properties);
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
    public @Nullable Writing writing(Class<?> type) {
        Object writer = mapper._serializationContext().findValueSerializer(type);
        List<String> written = new ArrayList<>();
        if (writer instanceof BeanSerializerBase beans) {
            beans.properties()
                    .forEachRemaining(each -> written.add(
                            each.getMember() == null
                                    ? each.getName()
                                    : each.getMember().getName()));
        } else if (!(writer instanceof UnknownSerializer)) {
            return null;
        }
        AnnotatedClass self = mapper._serializationContext().introspectClassAnnotations(type);
        List<AnnotatedMember> members = new ArrayList<>();
        self.fields().forEach(members::add);
        self.memberMethods().forEach(members::add);
        members.stream()
                .filter(each -> each.hasAnnotation(JsonAnyGetter.class))
                .forEach(each -> written.add(each.getName()));
        List<String> ignored = new ArrayList<>();
        members.stream()
                .filter(each -> each.hasAnnotation(JsonIgnore.class))
                .forEach(each -> ignored.add(each.getName()));
        var byName = mapper.deserializationConfig().getDefaultPropertyIgnorals(type, self);
        if (byName != null) {
            ignored.addAll(byName.getIgnored());
        }
        return new Writing(written, ignored);
    }

    @Override
    public List<Class<? extends Annotation>> ownAnnotations() {
        return List.of(JsonDeserialize.class, JsonTypeIdResolver.class, JsonTypeResolver.class);
    }
}
