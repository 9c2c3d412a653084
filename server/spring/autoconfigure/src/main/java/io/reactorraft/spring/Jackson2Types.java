package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonTypeIdResolver;
import com.fasterxml.jackson.databind.annotation.JsonTypeResolver;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.ThrowingSupplier;

/** Asks a mapper of Jackson 2 about types. */
record Jackson2Types(ObjectMapper mapper) implements JsonTypes {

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
        DeserializationConfig config = mapper.getDeserializationConfig();
        DeserializationContext context =
                ((DefaultDeserializationContext) mapper.getDeserializationContext()).createDummyInstance(config);
        BeanDescription bean = config.introspect(resolved);
        Object reader = orFail(() -> context.findNonContextualValueDeserializer(resolved));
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
        DeserializationConfig config = mapper.getDeserializationConfig();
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
        Object writer = orFail(() -> mapper.getSerializerProviderInstance().findValueSerializer(type));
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
        AnnotatedClass self =
                mapper.getSerializationConfig().introspectClassAnnotations(type).getClassInfo();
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
        var byName = mapper.getDeserializationConfig().getDefaultPropertyIgnorals(type, self);
        if (byName != null) {
            ignored.addAll(byName.getIgnored());
        }
        return new Writing(written, ignored);
    }

    @Override
    public List<Class<? extends Annotation>> ownAnnotations() {
        return List.of(JsonDeserialize.class, JsonTypeIdResolver.class, JsonTypeResolver.class);
    }

    private static <V> V orFail(ThrowingSupplier<V> call) {
        return call.get();
    }
}
