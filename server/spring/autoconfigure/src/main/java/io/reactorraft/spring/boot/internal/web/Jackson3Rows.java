package io.reactorraft.spring.boot.internal.web;

import io.reactorraft.spring.boot.internal.tables.DeclaredClasses;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.json.JsonGeneratorBase;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Makes the application's Jackson 3 write each {@link RowProperty}, and the subtype of a watched row. Thread-safe. */
@SuppressWarnings("serial") // a bean, which nobody serializes
public final class Jackson3Rows extends ValueSerializerModifier {
    private final DeclaredClasses declared;

    private Jackson3Rows(DeclaredClasses declared) {
        this.declared = declared;
    }

    public static JacksonModule module(DeclaredClasses declared) {
        return new SimpleModule("reactor-raft-rows").setSerializerModifier(new Jackson3Rows(declared));
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> writers) {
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
    public ValueSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> usual) {
        return bean.getBeanClass() == Optional.class
                        && bean.getType().containedTypeOrUnknown(0).isJavaLangObject()
                ? new OfWatchedRow(usual)
                : usual;
    }

    private static final class OfProperty extends ValueSerializer<Object> {
        private final RowProperty property;

        OfProperty(RowProperty property) {
            this.property = property;
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            if (property == RowProperty.KEY) {
                // Other formats need their own generator, and keep their numbers.
                JsonGenerator exact = out instanceof JsonGeneratorBase ? new LargeNumbersAsText(out) : out;
                context.findContentValueSerializer(value.getClass(), null).serialize(value, exact, context);
            } else {
                context.writeValue(out, value);
            }
        }
    }

    private static final class LargeNumbersAsText extends JsonGeneratorDelegate {
        LargeNumbersAsText(JsonGenerator out) {
            super(out, false);
        }

        @Override
        public JsonGenerator writeNumber(long number) {
            return RowProperty.isExactInJavaScript(number)
                    ? super.writeNumber(number)
                    : writeString(Long.toString(number));
        }
    }

    /** {@code watch} emits an {@code Optional}. The application's other optionals are written as ever. */
    private final class OfWatchedRow extends ValueSerializer<Optional<?>> {
        private final ValueSerializer<Object> usual;

        @SuppressWarnings("unchecked") // it gets only optionals
        OfWatchedRow(ValueSerializer<?> usual) {
            this.usual = (ValueSerializer<Object>) usual;
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
            ValueSerializer<?> fitted = context.handlePrimaryContextualization(usual, property);
            return property == null ? new OfWatchedRow(fitted) : fitted;
        }

        @Override
        public void serialize(Optional<?> row, JsonGenerator out, SerializationContext context) {
            if (row.isPresent() && declared.hasClassOf(row.get())) {
                context.writeValue(out, row.get());
            } else {
                usual.serialize(row, out, context);
            }
        }

        @Override
        public void serializeWithType(
                Optional<?> row, JsonGenerator out, SerializationContext context, TypeSerializer types) {
            usual.serializeWithType(row, out, context, types);
        }

        @Override
        public boolean isEmpty(SerializationContext context, Optional<?> row) {
            return usual.isEmpty(context, row);
        }
    }
}
