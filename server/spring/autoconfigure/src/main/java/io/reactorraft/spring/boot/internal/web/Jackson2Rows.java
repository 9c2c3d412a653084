package io.reactorraft.spring.boot.internal.web;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonGeneratorImpl;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import io.reactorraft.spring.boot.internal.tables.DeclaredClasses;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The same as {@link Jackson3Rows}, for an application whose responses Jackson 2 writes. Thread-safe. */
@SuppressWarnings("serial") // a bean, which nobody serializes
public final class Jackson2Rows extends BeanSerializerModifier {
    private final DeclaredClasses declared;

    private Jackson2Rows(DeclaredClasses declared) {
        this.declared = declared;
    }

    public static SimpleModule module(DeclaredClasses declared) {
        return new SimpleModule("reactor-raft-rows").setSerializerModifier(new Jackson2Rows(declared));
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> writers) {
        for (BeanPropertyWriter writer : writers) {
            if (writer.getMember() != null && !writer.hasSerializer() && writer.getTypeSerializer() == null) {
                RowProperty property = RowProperty.of(
                        bean.getBeanClass(),
                        writer.getMember().getName(),
                        writer.getType().getRawClass());
                if (property != RowProperty.OTHER) {
                    writer.assignSerializer(new OfProperty(property));
                }
            }
        }
        return writers;
    }

    @Override
    public JsonSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription bean, JsonSerializer<?> usual) {
        return bean.getBeanClass() == Optional.class
                        && bean.getType().isReferenceType() // only with the module for Java 8
                        && bean.getType().containedTypeOrUnknown(0).isJavaLangObject()
                ? new OfWatchedRow(usual)
                : usual;
    }

    private static final class OfProperty extends JsonSerializer<Object> {
        private final RowProperty property;

        OfProperty(RowProperty property) {
            this.property = property;
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializerProvider context) throws IOException {
            if (property == RowProperty.KEY) {
                // Other formats need their own generator, and keep their numbers.
                JsonGenerator exact = out instanceof JsonGeneratorImpl ? new LargeNumbersAsText(out) : out;
                context.findContentValueSerializer(value.getClass(), null).serialize(value, exact, context);
            } else {
                context.defaultSerializeValue(value, out);
            }
        }
    }

    private static final class LargeNumbersAsText extends JsonGeneratorDelegate {
        LargeNumbersAsText(JsonGenerator out) {
            super(out, false);
        }

        @Override
        public void writeNumber(long number) throws IOException {
            if (RowProperty.isExactInJavaScript(number)) {
                super.writeNumber(number);
            } else {
                writeString(Long.toString(number));
            }
        }
    }

    /** {@code watch} emits an {@code Optional}. The application's other optionals are written as ever. */
    private final class OfWatchedRow extends JsonSerializer<Optional<?>> implements ContextualSerializer {
        private final JsonSerializer<Object> usual;

        @SuppressWarnings("unchecked") // it gets only optionals
        OfWatchedRow(JsonSerializer<?> usual) {
            this.usual = (JsonSerializer<Object>) usual;
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider context, @Nullable BeanProperty property)
                throws JsonMappingException {
            JsonSerializer<?> fitted = context.handlePrimaryContextualization(usual, property);
            return property == null ? new OfWatchedRow(fitted) : fitted;
        }

        @Override
        public void serialize(Optional<?> row, JsonGenerator out, SerializerProvider context) throws IOException {
            if (row.isPresent() && declared.hasClassOf(row.get())) {
                context.defaultSerializeValue(row.get(), out);
            } else {
                usual.serialize(row, out, context);
            }
        }

        @Override
        public void serializeWithType(
                Optional<?> row, JsonGenerator out, SerializerProvider context, TypeSerializer types)
                throws IOException {
            usual.serializeWithType(row, out, context, types);
        }

        @Override
        public boolean isEmpty(SerializerProvider context, Optional<?> row) {
            return usual.isEmpty(context, row);
        }
    }
}
