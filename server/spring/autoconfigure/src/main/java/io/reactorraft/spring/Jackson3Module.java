package io.reactorraft.spring;

import io.reactorraft.spring.internal.json.Containers;
import io.reactorraft.spring.internal.json.Dialect;
import io.reactorraft.spring.internal.json.JsonBinding;
import io.reactorraft.spring.internal.json.JsonTypes;
import io.reactorraft.spring.internal.json.StoredJson;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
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
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.JDKKeySerializers;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/** Connects {@link UnknownProperties}, {@link Containers}, {@link TypedId} and {@link JsonMigration} to Jackson 3. */
final class Jackson3Module extends JacksonModule {
    private final Dialect dialect;
    private final JsonTypes before;
    private final Supplier<JsonMapper> trees;

    /** {@code before} tells what the mapper can do without this module. */
    Jackson3Module(Dialect dialect, JsonTypes before, Supplier<JsonMapper> trees) {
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
        context.addDeserializerModifier(new OfClasses());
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
            boolean mayDrop = skipIsEmpty(json) || context.getAttribute(JsonBinding.Surplus.class) == null;
            UnknownProperties.requireDroppable(owner, name, reader.getKnownPropertyNames(), mayDrop, dialect);
            return true;
        }

        private static boolean skipIsEmpty(JsonParser json) {
            JsonToken first = json.currentToken();
            if (!first.isStructStart()) {
                return StoredJson.isEmpty(json.getString(), first == JsonToken.VALUE_STRING);
            }
            boolean isEmpty = true;
            for (; !json.nextToken().isStructEnd(); json.skipChildren()) {
                isEmpty = false;
            }
            return isEmpty;
        }
    }

    private final class OfContainers extends Deserializers.Base {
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
        public SettableBeanProperty findBackReference(String name) {
            return Objects.requireNonNull(reader).findBackReference(name);
        }

        @Override
        public Object getEmptyValue(DeserializationContext context) {
            return finish.apply(Objects.requireNonNull(reader).getEmptyValue(context));
        }
    }

    private final class OfClasses extends ValueDeserializerModifier {
        private static final long serialVersionUID = 1;

        /** Jackson passes over the properties that are hidden from the web, unless it forgets them here. */
        @Override
        public ValueDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> given) {
            Class<?> type = bean.getBeanClass();
            ValueDeserializer<?> reader = given;
            if (given instanceof BeanDeserializerBase beans
                    && !Throwable.class.isAssignableFrom(type)
                    && !StoredClasses.takesAnyProperty(type)) {
                var ignorals = config.getDefaultPropertyIgnorals(type, bean.getClassInfo());
                reader = beans.withByNameInclusion(UnknownProperties.removed(type, ignorals), null);
            }
            Consumer<Map<String, Object>> migration = StoredClasses.migration(UnknownProperties.built(type));
            Object singleton = dialect.isExact() ? StoredClasses.singleton(type) : null;
            return migration == null && singleton == null ? reader : new Adapting(reader, migration, singleton);
        }
    }

    /** Migrates the JSON of an object before it is read, or gives the one instance of a Kotlin object afterwards. */
    private final class Adapting extends DelegatingDeserializer {
        private final @Nullable Consumer<Map<String, Object>> migration;
        private final @Nullable Object singleton;

        Adapting(
                ValueDeserializer<?> reader,
                @Nullable Consumer<Map<String, Object>> migration,
                @Nullable Object singleton) {
            super(reader);
            this.migration = migration;
            this.singleton = singleton;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new Adapting(reader, migration, singleton);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            if (migration == null || json.currentToken().isScalarValue() || json.isExpectedStartArrayToken()) {
                Object value = super.deserialize(json, context);
                return singleton == null ? value : singleton;
            }
            Map<String, Object> properties = new LinkedHashMap<>();
            // After a type id, the parser is already within the object.
            for (JsonToken token = json.isExpectedStartObjectToken() ? json.nextToken() : json.currentToken();
                    token == JsonToken.PROPERTY_NAME;
                    token = json.nextToken()) {
                String name = json.currentName();
                json.nextToken();
                properties.put(name, trees.get().readValue(json, Object.class));
            }
            migration.accept(properties);
            try (JsonParser migrated = context.createParser(trees.get().writeValueAsBytes(properties))) {
                migrated.nextToken();
                return super.deserialize(migrated, context);
            }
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
