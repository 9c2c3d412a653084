package io.reactorraft.codec;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields and enum values that a release can read. Types are numbered, and names are left out, since the bytes have none.
 *
 * <p>The description is stored in the log, so its form must stay. After the header, it has one line for each field and enum value:
 * {@code TYPE.NUMBER KIND}. The kind is that of a scalar, or the number of another type. It ends with {@code *} for a repeated field.
 *
 * @param kinds by {@code TYPE.NUMBER}
 */
record ProtobufSchema(Map<String, String> kinds) {
    private static final String HEADER = "protobuf 1\n";
    private static final String REPEATED = "*";

    static String describe(Descriptor root) {
        StringBuilder text = new StringBuilder(HEADER);
        List<GenericDescriptor> types = new ArrayList<>(List.of(root));
        for (int type = 0; type < types.size(); type++) {
            SortedMap<Integer, String> kinds = new TreeMap<>();
            if (types.get(type) instanceof Descriptor message) {
                message.getFields()
                        .forEach(field -> kinds.put(
                                field.getNumber(), kind(field, types) + (field.isRepeated() ? REPEATED : "")));
            } else {
                ((EnumDescriptor) types.get(type)).getValues().forEach(value -> kinds.put(value.getNumber(), "VALUE"));
            }
            String prefix = type + ".";
            kinds.forEach((number, kind) -> text.append(prefix + number + " " + kind + "\n"));
        }
        return text.toString();
    }

    private static String kind(FieldDescriptor field, List<GenericDescriptor> types) {
        GenericDescriptor type = switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType();
            case ENUM -> field.getEnumType();
            default -> null;
        };
        if (type != null && !types.contains(type)) {
            types.add(type);
        }
        return type == null ? field.getType().name() : String.valueOf(types.indexOf(type));
    }

    /** Null if the description is not of this form. */
    static @Nullable ProtobufSchema parse(String description) {
        return description.startsWith(HEADER)
                ? new ProtobufSchema(description
                        .lines()
                        .skip(1)
                        .map(line -> line.split(" ", 2))
                        .collect(Collectors.toMap(line -> line[0], line -> line[1])))
                : null;
    }

    /** The paths of the message's fields that this schema would drop or change. An unknown field has only a number: {@code lines.#7}. */
    List<String> unreadableParts(Message message) {
        return inMessage("", message, "0").distinct().toList();
    }

    private Stream<String> inMessage(String prefix, Message message, String type) {
        return Stream.concat(
                message.getUnknownFields().asMap().keySet().stream()
                        .filter(number -> !kinds.containsKey(type + "." + number))
                        .map(number -> prefix + "#" + number),
                message.getAllFields().entrySet().stream().flatMap(each -> {
                    FieldDescriptor field = each.getKey();
                    String kind = kinds.get(type + "." + field.getNumber());
                    List<?> values = each.getValue() instanceof List<?> all ? all : List.of(each.getValue());
                    return kind == null || ((values.size() > 1 || field.isPacked()) && !kind.endsWith(REPEATED))
                            ? Stream.of(prefix + field.getName())
                            : values.stream()
                                    .flatMap(value -> inValue(
                                            prefix + field.getName(), field, value, kind.replace(REPEATED, "")));
                }));
    }

    private Stream<String> inValue(String path, FieldDescriptor field, Object value, String kind) {
        if (value instanceof Message message && Character.isDigit(kind.charAt(0))) {
            return inMessage(path + ".", message, kind);
        }
        boolean isRead = value instanceof EnumValueDescriptor constant
                ? kinds.containsKey(kind + "." + constant.getNumber())
                : kind.equals(field.getType().name()) || isWidened(field, kind) || isSmallVarint(field, value, kind);
        return isRead ? Stream.empty() : Stream.of(path);
    }

    private static boolean isWidened(FieldDescriptor field, String kind) {
        return Set.of("INT32 INT64", "UINT32 UINT64", "SINT32 SINT64", "STRING BYTES")
                .contains(field.getType() + " " + kind);
    }

    /** Protobuf allows changes among these types, which keep such a value. */
    private static boolean isSmallVarint(FieldDescriptor field, Object value, String kind) {
        Set<String> varints = Set.of("INT32", "INT64", "UINT32", "UINT64");
        return varints.contains(kind)
                && varints.contains(field.getType().name())
                && value instanceof Number number
                && number.longValue() >= 0
                && number.longValue() <= Integer.MAX_VALUE;
    }
}
