package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonSetter;
import io.reactorraft.json.JsonMigration;
import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.Reflection;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TimeZone;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;
import tools.jackson.databind.type.ReferenceType;
import tools.jackson.databind.util.NameTransformer;
import tools.jackson.databind.util.TokenBuffer;

/** Wraps the deserializers of Jackson, for {@link JsonMigration}, {@link UnreportedProperties}, {@link Narrowing} and {@link NumberGuard}. */
@SuppressWarnings("serial") // a mapper of the codecs is never serialized
final class GuardedReaders extends ValueDeserializerModifier {
    private final Dialect dialect;
    private final JsonTypes types;
    private final Supplier<JsonMapper> trees;

    GuardedReaders(Dialect dialect, JsonTypes types, Supplier<JsonMapper> trees) {
        this.dialect = dialect;
        this.types = types;
        this.trees = trees;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> given) {
        Class<?> type = bean.getBeanClass();
        if (JsonTypes.isOfPlatform(given.getClass())) {
            boolean narrows = Narrowing.concerns(type, dialect);
            ValueDeserializer<?> leaf = narrows ? new OfLeaves(given, type, null) : given;
            if (NumberGuard.concerns(type)) {
                return new NumberGuard(leaf, type, types, JsonFormat.Value.empty());
            } else if (narrows) {
                return leaf;
            }
        }
        ValueDeserializer<?> reader = given;
        UnreportedProperties unreported = null;
        Class<?> built = UnknownProperties.built(type);
        if (given instanceof BeanDeserializerBase beans && !Throwable.class.isAssignableFrom(type)) {
            unreported = UnreportedProperties.of(
                    built == type ? bean.getType() : built,
                    beans.getKnownPropertyNames(),
                    held -> config.getDefaultInclusion(type, held, config.getDefaultPropertyInclusion()),
                    types,
                    dialect);
            if (!StoredClasses.takesAnyProperty(type)) {
                // Jackson passes over the properties that are hidden from the web, unless it forgets them here.
                var ignorals = config.getDefaultPropertyIgnorals(type, bean.getClassInfo());
                reader = beans.withByNameInclusion(UnknownProperties.removed(type, ignorals), null);
            }
            if (types.annotation(built, JsonFormat.class) instanceof JsonFormat format
                    && format.shape() == JsonFormat.Shape.ARRAY) {
                int places = beans.getPropertyCount()
                        + StoredClasses.computedGetters(built, !dialect.isExact())
                                .size();
                reader = new Counting(reader, (value, stored) -> Narrowing.requireAll(stored, places));
            }
        }
        Consumer<Map<String, Object>> migration = StoredClasses.migration(built);
        Object singleton = dialect.isExact() ? StoredClasses.singleton(type) : null;
        return migration == null && singleton == null && unreported == null
                ? reader
                : new OfObjects(reader, migration, singleton, unreported);
    }

    /** An enum with a {@code @JsonCreator} has another reader, and decides itself what a number means. */
    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, BeanDescription.Supplier bean, ValueDeserializer<?> given) {
        return given instanceof EnumDeserializer && NumberGuard.concerns(type.getRawClass())
                ? new NumberGuard(given, type.getRawClass(), types, JsonFormat.Value.empty())
                : given;
    }

    @Override
    public ValueDeserializer<?> modifyCollectionDeserializer(
            DeserializationConfig config,
            CollectionType type,
            BeanDescription.Supplier bean,
            ValueDeserializer<?> given) {
        return type.isTypeOrSubTypeOf(Set.class) ? counting(type, type.getContentType(), given) : given;
    }

    @Override
    public ValueDeserializer<?> modifyMapDeserializer(
            DeserializationConfig config, MapType type, BeanDescription.Supplier bean, ValueDeserializer<?> given) {
        return type.getKeyType().hasRawClass(String.class) ? given : counting(type, type.getKeyType(), given);
    }

    @Override
    public ValueDeserializer<?> modifyReferenceDeserializer(
            DeserializationConfig config,
            ReferenceType type,
            BeanDescription.Supplier bean,
            ValueDeserializer<?> given) {
        return type.hasRawClass(OptionalDouble.class) ? new OfLeaves(given, OptionalDouble.class, null) : given;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer given) {
        if (!Narrowing.concerns(type.getRawClass(), dialect) || !JsonTypes.isOfPlatform(given.getClass())) {
            return given;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                return whole(key, type.getRawClass(), given.deserializeKey(key, context), context, null);
            }
        };
    }

    private Object whole(
            String text, Class<?> type, Object value, DeserializationContext context, @Nullable TimeZone zone) {
        if (isRefusing(context)) {
            Narrowing.requireWhole(
                    isInput(context) ? InputTimes.withoutOffset(text, type) : text,
                    type,
                    value,
                    dialect,
                    zone != null ? zone : context.getTimeZone());
        }
        return value;
    }

    /** Jackson adds an element that is stored as an object id only once it has met the object. */
    private ValueDeserializer<?> counting(JavaType type, JavaType unique, ValueDeserializer<?> given) {
        return Reflection.annotation(type.getContentType().getRawClass(), JsonIdentityInfo.class) != null
                ? given
                : new Counting(given, (container, stored) -> {
                    int kept = Narrowing.size(container);
                    if (kept < stored
                            && !Narrowing.wereMerged(
                                    JsonShape.of(unique, types, Enum::name).classes(), dialect)) {
                        Narrowing.requireAll(stored, kept);
                    }
                });
    }

    /** Whether the reader must not drop data. */
    static boolean isRefusing(DeserializationContext context) {
        return context.getAttribute(JsonBinding.Surplus.class) != null;
    }

    private static boolean isInput(DeserializationContext context) {
        return context.getAttribute(JsonBinding.Surplus.class) == JsonBinding.Surplus.REFUSE_IN_INPUT;
    }

    /** Passes over a value, and tells whether it was more than null, zero, false or empty. */
    static boolean skipData(JsonParser json) {
        JsonToken first = json.currentToken();
        if (!first.isStructStart()) {
            return !StoredJson.isEmpty(json.getString(), first == JsonToken.VALUE_STRING);
        }
        boolean hasData = false;
        for (; !json.nextToken().isStructEnd(); json.skipChildren()) {
            hasData = true;
        }
        return hasData;
    }

    private final class OfLeaves extends DelegatingDeserializer {
        private final Class<?> type;
        private final @Nullable TimeZone zone; // of the property

        OfLeaves(ValueDeserializer<?> reader, Class<?> type, @Nullable TimeZone zone) {
            super(reader);
            this.zone = zone;
            this.type = type;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new OfLeaves(reader, type, zone);
        }

        /** A pattern reads only texts of its own form. It or a time zone may give an {@code Instant} an offset. */
        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, BeanProperty property) {
            JsonFormat.Value format = findFormatOverrides(context, property, type);
            ValueDeserializer<?> reader =
                    context.handleSecondaryContextualization(_delegatee, property, context.constructType(type));
            return format.hasPattern() || (format.hasTimeZone() && type == Instant.class)
                    ? reader
                    : new OfLeaves(reader, type, format.getTimeZone());
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            JsonToken token = json.currentToken();
            if (token == null || !(token.isNumeric() || token == JsonToken.VALUE_STRING)) {
                return super.deserialize(json, context);
            }
            String text = json.getString();
            Instant meant = type == Instant.class && isInput(context) ? InputTimes.parse(text) : null;
            return meant != null ? meant : whole(text, type, super.deserialize(json, context), context, zone);
        }
    }

    /** Refuses an array or an object that has more elements than the value has places. */
    private static final class Counting extends DelegatingDeserializer {
        private final ObjIntConsumer<Object> check;

        Counting(ValueDeserializer<?> reader, ObjIntConsumer<Object> check) {
            super(reader);
            this.check = check;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new Counting(reader, check);
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, BeanProperty property) {
            ValueDeserializer<?> counting = super.createContextual(context, property);
            return property != null
                            && Narrowing.leavesOut(
                                    property.getAnnotation(JsonIdentityInfo.class),
                                    property.getAnnotation(JsonSetter.class))
                    ? counting.getDelegatee()
                    : counting;
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            return count(json, context, null);
        }

        /** For {@code @JsonMerge}, and for a collection that has only a getter. */
        @Override
        public Object deserialize(JsonParser json, DeserializationContext context, Object existing) {
            return count(json, context, existing);
        }

        private Object count(JsonParser json, DeserializationContext context, @Nullable Object existing) {
            boolean isCounted =
                    (json.isExpectedStartArrayToken() || json.isExpectedStartObjectToken()) && isRefusing(context);
            var stored = json.streamReadContext();
            Object container =
                    existing == null ? super.deserialize(json, context) : super.deserialize(json, context, existing);
            if (isCounted && container != null) {
                check.accept(container, stored.getEntryCount());
            }
            return container;
        }
    }

    private final class OfObjects extends DelegatingDeserializer {
        private final @Nullable Consumer<Map<String, Object>> migration;
        private final @Nullable Object singleton;
        private final @Nullable UnreportedProperties unreported;

        OfObjects(
                ValueDeserializer<?> reader,
                @Nullable Consumer<Map<String, Object>> migration,
                @Nullable Object singleton,
                @Nullable UnreportedProperties unreported) {
            super(reader);
            this.migration = migration;
            this.singleton = singleton;
            this.unreported = unreported;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new OfObjects(reader, migration, singleton, unreported);
        }

        /** The properties of an unwrapped part are checked with those of its owner. */
        @Override
        @SuppressWarnings("unchecked") // Jackson hides the type of what it delegates to
        public ValueDeserializer<Object> unwrappingDeserializer(DeserializationContext context, NameTransformer names) {
            return (ValueDeserializer<Object>) _delegatee.unwrappingDeserializer(context, names);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            boolean hasProperties = !json.currentToken().isScalarValue() && !json.isExpectedStartArrayToken();
            Object value;
            if (hasProperties && migration != null) {
                try (JsonParser migrated = migrate(json, context, migration)) {
                    value = checked(migrated, context);
                }
            } else {
                value = hasProperties ? checked(json, context) : super.deserialize(json, context);
            }
            return singleton == null ? value : singleton;
        }

        private JsonParser migrate(
                JsonParser json, DeserializationContext context, Consumer<Map<String, Object>> change) {
            Map<String, Object> properties = new LinkedHashMap<>();
            for (JsonToken token = firstName(json); token == JsonToken.PROPERTY_NAME; token = json.nextToken()) {
                String name = json.currentName();
                json.nextToken();
                properties.put(name, trees.get().readValue(json, Object.class));
            }
            change.accept(properties);
            JsonParser migrated = context.createParser(trees.get().writeValueAsBytes(properties));
            migrated.nextToken();
            return migrated;
        }

        private Object checked(JsonParser json, DeserializationContext context) {
            if (unreported == null || !isRefusing(context)) {
                return super.deserialize(json, context);
            }
            TokenBuffer tokens = context.bufferForInputBuffering(json);
            tokens.writeStartObject();
            for (JsonToken token = firstName(json); token == JsonToken.PROPERTY_NAME; token = json.nextToken()) {
                tokens.copyCurrentStructure(json);
            }
            tokens.writeEndObject();
            Map<String, Boolean> stored = new LinkedHashMap<>();
            try (JsonParser names = tokens.asParser(context, json);
                    JsonParser again = tokens.asParser(context, json)) {
                names.nextToken();
                while (names.nextToken() == JsonToken.PROPERTY_NAME) {
                    String name = names.currentName();
                    names.nextToken();
                    stored.put(name, skipData(names));
                }
                unreported.requireRead(stored);
                again.nextToken();
                return super.deserialize(again, context);
            }
        }

        /** After a type id, the parser is already within the object. */
        private static JsonToken firstName(JsonParser json) {
            return json.isExpectedStartObjectToken() ? json.nextToken() : json.currentToken();
        }
    }
}
