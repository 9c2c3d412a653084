package io.reactorraft.json.internal;

import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.Reflection;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.Version;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.Deserializers;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.ext.jdk8.OptionalDoubleDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.JDKKeySerializers;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;
import tools.jackson.databind.type.ReferenceType;

/** Connects {@link UnknownProperties}, {@link Containers}, {@link TypedId} and {@link GuardedReaders} to Jackson. */
final class StoredModule extends JacksonModule {
    private final Dialect dialect;
    private final JsonTypes before;
    private final Supplier<JsonMapper> trees;

    /** {@code before} tells what the mapper can do without this module. */
    StoredModule(Dialect dialect, JsonTypes before, Supplier<JsonMapper> trees) {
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
        context.addHandler(new Unknown());
        context.addDeserializers(new OfContainers());
        context.addDeserializerModifier(new GuardedReaders(dialect, before, trees));
        if (dialect.isExact()) { // the application may have a reader for the toString() that release 0.7 wrote
            context.addSerializerModifier(new IdWriters());
        }
        context.addKeyDeserializers((type, config, description) -> idReader(type));
    }

    private final class Unknown extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context,
                JsonParser json,
                ValueDeserializer<?> reader,
                Object owner,
                String name) {
            boolean mayDrop = !GuardedReaders.skipData(json) || !GuardedReaders.isRefusing(context);
            UnknownProperties.requireDroppable(owner, name, reader.getKnownPropertyNames(), mayDrop, dialect);
            return true;
        }
    }

    private final class OfContainers extends Deserializers.Base {
        @Override
        public @Nullable ValueDeserializer<?> findArrayDeserializer(
                ArrayType type,
                DeserializationConfig config,
                BeanDescription.Supplier description,
                TypeDeserializer ids,
                ValueDeserializer<?> elements) {
            Class<?> element = type.getContentType().getRawClass();
            Containers.Conversion conversion = Containers.ofArray(element);
            return conversion == null
                    ? null
                    : converting(conversion, config, config.constructType(Reflection.boxed(element)));
        }

        @Override
        public @Nullable ValueDeserializer<?> findCollectionDeserializer(
                CollectionType type,
                DeserializationConfig config,
                BeanDescription.Supplier description,
                TypeDeserializer ids,
                ValueDeserializer<?> elements) {
            JavaType element = type.getContentType();
            Containers.Conversion conversion = Containers.of(type.getRawClass(), element.getRawClass(), dialect);
            return conversion == null ? null : converting(conversion, config, element);
        }

        @Override
        public @Nullable ValueDeserializer<?> findMapDeserializer(
                MapType type,
                DeserializationConfig config,
                BeanDescription.Supplier description,
                KeyDeserializer keys,
                TypeDeserializer ids,
                ValueDeserializer<?> values) {
            Containers.Conversion conversion =
                    Containers.of(type.getRawClass(), type.getKeyType().getRawClass(), dialect);
            return conversion == null ? null : converting(conversion, config, type.getKeyType(), type.getContentType());
        }

        /** Jackson offers its own choice of this reader to no modifier. */
        @Override
        public @Nullable ValueDeserializer<?> findReferenceDeserializer(
                ReferenceType type,
                DeserializationConfig config,
                BeanDescription.Supplier description,
                TypeDeserializer ids,
                ValueDeserializer<?> content) {
            return type.hasRawClass(OptionalDouble.class) ? new OptionalDoubleDeserializer() : null;
        }

        @Override
        public boolean hasDeserializerFor(DeserializationConfig config, Class<?> type) {
            return false;
        }

        /** The key and the content are set again, since they carry the property's annotations, which Jackson's cache of types lacks. */
        private static ValueDeserializer<?> converting(
                Containers.Conversion conversion, DeserializationConfig config, JavaType... parts) {
            JavaType plain = config.getTypeFactory()
                    .constructParametricType(conversion.buffer(), parts)
                    .withContentType(parts[parts.length - 1]);
            return new Converting(
                    plain instanceof MapType map ? map.withKeyType(parts[0]) : plain, conversion.finish(), null);
        }
    }

    private static final class Converting extends ValueDeserializer<Object> {
        private final JavaType plain;
        private final UnaryOperator<Object> finish;
        private final @Nullable ValueDeserializer<Object> reader;

        Converting(JavaType plain, UnaryOperator<Object> finish, @Nullable ValueDeserializer<Object> reader) {
            this.plain = plain;
            this.finish = finish;
            this.reader = reader;
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, BeanProperty property) {
            return new Converting(plain, finish, context.findContextualValueDeserializer(plain, property));
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            return finish.apply(Objects.requireNonNull(reader).deserialize(json, context));
        }

        /** Jackson fills a collection that has only a getter. */
        @Override
        public Object deserialize(JsonParser json, DeserializationContext context, Object existing) {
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
        public Object getEmptyValue(DeserializationContext context) {
            return finish.apply(Objects.requireNonNull(reader).getEmptyValue(context));
        }
    }

    private static final class IdWriters extends ValueSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public ValueSerializer<?> modifyKeySerializer(
                SerializationConfig config, JavaType type, BeanDescription.Supplier bean, ValueSerializer<?> given) {
            TypedId id = given instanceof JDKKeySerializers.Default ? TypedId.of(type.getRawClass()) : null;
            return id == null
                    ? given
                    : new ValueSerializer<Object>() {
                        @Override
                        public void serialize(Object key, JsonGenerator json, SerializationContext context) {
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
            public Object deserializeKey(String key, DeserializationContext context) {
                KeyDeserializer values = context.findKeyDeserializer(context.constructType(id.valueType()), null);
                return id.wrap(values.deserializeKey(key, context));
            }
        };
    }
}
