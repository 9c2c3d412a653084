package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.util.NameTransformer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.reactorraft.spring.internal.json.Dialect;
import io.reactorraft.spring.internal.json.JsonBinding;
import io.reactorraft.spring.internal.json.JsonTypes;
import io.reactorraft.spring.internal.json.Narrowing;
import io.reactorraft.spring.internal.json.StoredJson;
import java.io.IOException;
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
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Wraps the deserializers of Jackson 2, for {@link JsonMigration}, {@link UnreportedProperties} and {@link Narrowing}. */
@SuppressWarnings("serial") // a mapper of the codecs is never serialized
final class Jackson2Readers extends BeanDeserializerModifier {
    private final Dialect dialect;
    private final JsonTypes types;
    private final Supplier<ObjectMapper> trees;

    Jackson2Readers(Dialect dialect, JsonTypes types, Supplier<ObjectMapper> trees) {
        this.dialect = dialect;
        this.types = types;
        this.trees = trees;
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> given) {
        Class<?> type = bean.getBeanClass();
        if (Narrowing.concerns(type, dialect) && JsonTypes.isOfPlatform(given.getClass())) {
            return new OfLeaves(given, type, null);
        }
        JsonDeserializer<?> reader = given;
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

    @Override
    public JsonDeserializer<?> modifyCollectionDeserializer(
            DeserializationConfig config, CollectionType type, BeanDescription bean, JsonDeserializer<?> given) {
        return type.isTypeOrSubTypeOf(Set.class) ? counting(type, type.getContentType(), given) : given;
    }

    @Override
    public JsonDeserializer<?> modifyMapDeserializer(
            DeserializationConfig config, MapType type, BeanDescription bean, JsonDeserializer<?> given) {
        return type.getKeyType().hasRawClass(String.class) ? given : counting(type, type.getKeyType(), given);
    }

    @Override
    public JsonDeserializer<?> modifyReferenceDeserializer(
            DeserializationConfig config, ReferenceType type, BeanDescription bean, JsonDeserializer<?> given) {
        return type.hasRawClass(OptionalDouble.class) ? new OfLeaves(given, OptionalDouble.class, null) : given;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer given) {
        if (!Narrowing.concerns(type.getRawClass(), dialect) || !JsonTypes.isOfPlatform(given.getClass())) {
            return given;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                return whole(key, type.getRawClass(), given.deserializeKey(key, context), context, null);
            }
        };
    }

    private Object whole(
            String text, Class<?> type, Object value, DeserializationContext context, @Nullable TimeZone zone) {
        if (isRefusing(context)) {
            Narrowing.requireWhole(text, type, value, dialect, zone != null ? zone : context.getTimeZone());
        }
        return value;
    }

    /** Jackson adds an element that is stored as an object id only once it has met the object. */
    private JsonDeserializer<?> counting(JavaType type, JavaType unique, JsonDeserializer<?> given) {
        return AnnotatedElementUtils.hasAnnotation(type.getContentType().getRawClass(), JsonIdentityInfo.class)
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

    /** Passes over a value, and tells whether it was more than null, zero, false or empty. */
    static boolean skipData(JsonParser json) throws IOException {
        JsonToken first = json.currentToken();
        if (!first.isStructStart()) {
            return !StoredJson.isEmpty(json.getText(), first == JsonToken.VALUE_STRING);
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

        OfLeaves(JsonDeserializer<?> reader, Class<?> type, @Nullable TimeZone zone) {
            super(reader);
            this.zone = zone;
            this.type = type;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new OfLeaves(reader, type, zone);
        }

        /** A pattern reads only texts of its own form. It or a time zone may give an {@code Instant} an offset. */
        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty property)
                throws JsonMappingException {
            JsonFormat.Value format = findFormatOverrides(context, property, type);
            JsonDeserializer<?> reader =
                    context.handleSecondaryContextualization(_delegatee, property, context.constructType(type));
            return format.hasPattern() || (format.hasTimeZone() && type == Instant.class)
                    ? reader
                    : new OfLeaves(reader, type, format.getTimeZone());
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            JsonToken token = json.currentToken();
            if (token == null || !(token.isNumeric() || token == JsonToken.VALUE_STRING)) {
                return super.deserialize(json, context);
            }
            String text = json.getText();
            return whole(text, type, super.deserialize(json, context), context, zone);
        }
    }

    /** Refuses an array or an object that has more elements than the value has places. */
    private static final class Counting extends DelegatingDeserializer {
        private final ObjIntConsumer<Object> check;

        Counting(JsonDeserializer<?> reader, ObjIntConsumer<Object> check) {
            super(reader);
            this.check = check;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new Counting(reader, check);
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty property)
                throws JsonMappingException {
            JsonDeserializer<?> counting = super.createContextual(context, property);
            return property != null
                            && Narrowing.leavesOut(
                                    property.getAnnotation(JsonIdentityInfo.class),
                                    property.getAnnotation(JsonSetter.class))
                    ? counting.getDelegatee()
                    : counting;
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return count(json, context, null);
        }

        /** For {@code @JsonMerge}, and for a collection that has only a getter. */
        @Override
        public Object deserialize(JsonParser json, DeserializationContext context, Object existing) throws IOException {
            return count(json, context, existing);
        }

        private Object count(JsonParser json, DeserializationContext context, @Nullable Object existing)
                throws IOException {
            boolean isCounted =
                    (json.isExpectedStartArrayToken() || json.isExpectedStartObjectToken()) && isRefusing(context);
            var stored = json.getParsingContext();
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
                JsonDeserializer<?> reader,
                @Nullable Consumer<Map<String, Object>> migration,
                @Nullable Object singleton,
                @Nullable UnreportedProperties unreported) {
            super(reader);
            this.migration = migration;
            this.singleton = singleton;
            this.unreported = unreported;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new OfObjects(reader, migration, singleton, unreported);
        }

        /** The properties of an unwrapped part are checked with those of its owner. */
        @Override
        @SuppressWarnings("unchecked") // Jackson hides the type of what it delegates to
        public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer names) {
            return (JsonDeserializer<Object>) _delegatee.unwrappingDeserializer(names);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            boolean hasProperties = !json.currentToken().isScalarValue() && !json.isExpectedStartArrayToken();
            Object value;
            if (hasProperties && migration != null) {
                try (JsonParser migrated = migrate(json, migration)) {
                    value = checked(migrated, context);
                }
            } else {
                value = hasProperties ? checked(json, context) : super.deserialize(json, context);
            }
            return singleton == null ? value : singleton;
        }

        private JsonParser migrate(JsonParser json, Consumer<Map<String, Object>> change) throws IOException {
            Map<String, Object> properties = new LinkedHashMap<>();
            for (JsonToken token = firstName(json); token == JsonToken.FIELD_NAME; token = json.nextToken()) {
                String name = json.currentName();
                json.nextToken();
                properties.put(name, trees.get().readValue(json, Object.class));
            }
            change.accept(properties);
            JsonParser migrated = trees.get().createParser(trees.get().writeValueAsBytes(properties));
            migrated.setCodec(json.getCodec());
            migrated.nextToken();
            return migrated;
        }

        private Object checked(JsonParser json, DeserializationContext context) throws IOException {
            if (unreported == null || !isRefusing(context)) {
                return super.deserialize(json, context);
            }
            TokenBuffer tokens = context.bufferForInputBuffering(json);
            tokens.writeStartObject();
            for (JsonToken token = firstName(json); token == JsonToken.FIELD_NAME; token = json.nextToken()) {
                tokens.copyCurrentStructure(json);
            }
            tokens.writeEndObject();
            Map<String, Boolean> stored = new LinkedHashMap<>();
            try (JsonParser names = tokens.asParser(json);
                    JsonParser again = tokens.asParser(json)) {
                names.nextToken();
                while (names.nextToken() == JsonToken.FIELD_NAME) {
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
        private static JsonToken firstName(JsonParser json) throws IOException {
            return json.isExpectedStartObjectToken() ? json.nextToken() : json.currentToken();
        }
    }
}
