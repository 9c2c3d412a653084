package io.reactorraft.spring;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import io.reactorraft.spring.internal.json.Containers;
import io.reactorraft.spring.internal.json.Dialect;
import io.reactorraft.spring.internal.json.JsonTypes;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Connects {@link UnknownProperties}, {@link Containers}, {@link TypedId} and {@link Jackson2Readers} to Jackson 2. */
final class Jackson2Module extends Module {
    private final Dialect dialect;
    private final JsonTypes before;
    private final Supplier<ObjectMapper> trees;

    /** {@code before} tells what the mapper can do without this module. */
    Jackson2Module(Dialect dialect, JsonTypes before, Supplier<ObjectMapper> trees) {
        this.dialect = dialect;
        this.before = before;
        this.trees = trees;
    }

    @Override
    public String getModuleName() {
        return getClass().getName();
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addDeserializationProblemHandler(new Unknown());
        context.addDeserializers(new OfContainers());
        context.addBeanDeserializerModifier(new Jackson2Readers(dialect, before, trees));
        if (dialect.isExact()) { // the application may have a reader for the toString() that release 0.7 wrote
            context.addBeanSerializerModifier(new IdWriters());
        }
        context.addKeyDeserializers((type, config, description) -> idReader(type));
    }

    private final class Unknown extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser json, JsonDeserializer<?> reader, Object owner, String name)
                throws IOException {
            boolean mayDrop = !Jackson2Readers.skipData(json) || !Jackson2Readers.isRefusing(context);
            UnknownProperties.requireDroppable(owner, name, reader.getKnownPropertyNames(), mayDrop, dialect);
            return true;
        }
    }

    private final class OfContainers extends Deserializers.Base {
        @Override
        public @Nullable JsonDeserializer<?> findArrayDeserializer(
                ArrayType type,
                DeserializationConfig config,
                BeanDescription description,
                TypeDeserializer ids,
                JsonDeserializer<?> elements) {
            Class<?> element = type.getContentType().getRawClass();
            Containers.Conversion conversion = Containers.ofArray(element);
            return conversion == null
                    ? null
                    : converting(
                            conversion, config, config.constructType(ClassUtils.resolvePrimitiveIfNecessary(element)));
        }

        @Override
        public @Nullable JsonDeserializer<?> findCollectionDeserializer(
                CollectionType type,
                DeserializationConfig config,
                BeanDescription description,
                TypeDeserializer ids,
                JsonDeserializer<?> elements) {
            JavaType element = type.getContentType();
            Containers.Conversion conversion = Containers.of(type.getRawClass(), element.getRawClass(), dialect);
            return conversion == null ? null : converting(conversion, config, element);
        }

        @Override
        public @Nullable JsonDeserializer<?> findMapDeserializer(
                MapType type,
                DeserializationConfig config,
                BeanDescription description,
                KeyDeserializer keys,
                TypeDeserializer ids,
                JsonDeserializer<?> values) {
            Containers.Conversion conversion =
                    Containers.of(type.getRawClass(), type.getKeyType().getRawClass(), dialect);
            return conversion == null ? null : converting(conversion, config, type.getKeyType(), type.getContentType());
        }

        /** The key and the content are set again, since they carry the property's annotations, which Jackson's cache of types lacks. */
        private static JsonDeserializer<?> converting(
                Containers.Conversion conversion, DeserializationConfig config, JavaType... parts) {
            JavaType plain = config.getTypeFactory()
                    .constructParametricType(conversion.buffer(), parts)
                    .withContentType(parts[parts.length - 1]);
            return new Converting(
                    plain instanceof MapType map ? map.withKeyType(parts[0]) : plain, conversion.finish(), null);
        }
    }

    private static final class Converting extends JsonDeserializer<Object> implements ContextualDeserializer {
        private final JavaType plain;
        private final UnaryOperator<Object> finish;
        private final @Nullable JsonDeserializer<Object> reader;

        Converting(JavaType plain, UnaryOperator<Object> finish, @Nullable JsonDeserializer<Object> reader) {
            this.plain = plain;
            this.finish = finish;
            this.reader = reader;
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty property)
                throws JsonMappingException {
            return new Converting(plain, finish, context.findContextualValueDeserializer(plain, property));
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return finish.apply(Objects.requireNonNull(reader).deserialize(json, context));
        }

        /** Jackson fills a collection that has only a getter. */
        @Override
        public Object deserialize(JsonParser json, DeserializationContext context, Object existing) throws IOException {
            return Objects.requireNonNull(reader).deserialize(json, context, existing);
        }

        @Override
        public Class<?> handledType() {
            return plain.getRawClass();
        }

        @Override
        public SettableBeanProperty findBackReference(String name) {
            return Objects.requireNonNull(reader).findBackReference(name);
        }

        @Override
        public Object getEmptyValue(DeserializationContext context) throws JsonMappingException {
            return finish.apply(Objects.requireNonNull(reader).getEmptyValue(context));
        }
    }

    private static final class IdWriters extends BeanSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public JsonSerializer<?> modifyKeySerializer(
                SerializationConfig config, JavaType type, BeanDescription bean, JsonSerializer<?> given) {
            TypedId id = given instanceof StdKeySerializers.Default ? TypedId.of(type.getRawClass()) : null;
            return id == null
                    ? given
                    : new JsonSerializer<Object>() {
                        @Override
                        public void serialize(Object key, JsonGenerator json, SerializerProvider context)
                                throws IOException {
                            context.findKeySerializer(id.valueType(), null).serialize(id.unwrap(key), json, context);
                        }
                    };
        }
    }

    private @Nullable KeyDeserializer idReader(JavaType type) {
        TypedId id = TypedId.of(type.getRawClass());
        if (id == null || before.readsKey(type) || !before.readsKey(id.valueType())) {
            return null;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                KeyDeserializer values = context.findKeyDeserializer(context.constructType(id.valueType()), null);
                return id.wrap(values.deserializeKey(key, context));
            }
        };
    }
}
