package io.reactorraft.codec;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Compares messages with the schema that this release of the application was compiled with. */
final class ProtobufSchema {
    /** The most parts of one message that are named. */
    static final int MAX_NAMES = 20;

    private ProtobufSchema() {}

    /** A fingerprint of the message's name, of its file, and of the files that it imports. */
    static long shape(Message prototype) {
        long shape = hash(prototype.getDescriptorForType().getFullName().getBytes(StandardCharsets.UTF_8));
        List<FileDescriptor> files =
                new ArrayList<>(List.of(prototype.getDescriptorForType().getFile()));
        for (int next = 0; next < files.size(); next++) {
            shape = shape * 31 + hash(files.get(next).toProto().toByteArray());
            files.get(next).getDependencies().stream()
                    .filter(each -> !files.contains(each))
                    .forEach(files::add);
        }
        return shape;
    }

    private static long hash(byte[] bytes) {
        return UUID.nameUUIDFromBytes(bytes).getLeastSignificantBits();
    }

    /** The paths of unknown enum values, and of unknown fields, which have only a number: {@code lines.#7}. */
    static List<String> unknownParts(Message message) {
        return unknown("", message).distinct().limit(MAX_NAMES).toList();
    }

    private static Stream<String> unknown(String path, Object value) {
        if (value instanceof List<?> repeated) {
            return repeated.stream().flatMap(each -> unknown(path, each));
        }
        if (value instanceof Message message) {
            String prefix = path.isEmpty() ? "" : path + ".";
            return Stream.concat(
                    message.getUnknownFields().asMap().keySet().stream().map(number -> prefix + "#" + number),
                    message.getAllFields().entrySet().stream()
                            .flatMap(field -> unknown(prefix + field.getKey().getName(), field.getValue())));
        }
        boolean isUnknown = value instanceof EnumValueDescriptor constant
                && constant.getType().findValueByNumber(constant.getNumber()) == null;
        return isUnknown ? Stream.of(path) : Stream.empty();
    }
}
