package io.reactorraft.coordination.internal.rows;

import io.reactorraft.coordination.proto.KeyColumn;
import io.reactorraft.coordination.table.ShapeException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Encodes the components of keys, so that their bytes sort as their values do. No encoded component is the beginning of another, so keys of
 * several components sort by the first, and then by the next. Keys are stored, so this form must never change.
 */
public final class KeyBytes {

    private static final int WIDE = 0x80;

    private KeyBytes() {}

    /**
     * Writes each character plus one, in one byte or in three, and then a zero. UTF-8 would sort unlike {@link String#compareTo}, and
     * would give different texts with half a surrogate pair the same key.
     */
    public static byte[] of(String text) {
        byte[] bytes = new byte[3 * text.length() + 1];
        int length = 0;
        for (int i = 0; i < text.length(); i++) {
            int code = text.charAt(i) + 1;
            if (code >= WIDE) {
                bytes[length++] = (byte) (WIDE | code >> Character.SIZE);
                bytes[length++] = (byte) (code >> Byte.SIZE);
            }
            bytes[length++] = (byte) code;
        }
        return Arrays.copyOf(bytes, length + 1);
    }

    public static String readText(ByteBuffer bytes) {
        StringBuilder text = new StringBuilder();
        for (int code = bytes.get() & 0xFF; code != 0; code = bytes.get() & 0xFF) {
            text.append((char) ((code < WIDE ? code : (code - WIDE) << Character.SIZE | bytes.getChar()) - 1));
        }
        return text.toString();
    }

    public static byte[] of(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array();
    }

    public static long readNumber(ByteBuffer bytes) {
        return bytes.getLong() ^ Long.MIN_VALUE;
    }

    /** Encodes a value as {@link #read} returns it, or an enum constant or a smaller integer. */
    public static byte[] of(KeyColumn column, Object value) {
        return switch (column.getType()) {
            case STRING -> of((String) value);
            case INTEGER -> of(((Number) value).longValue());
            case BOOLEAN -> of((Boolean) value ? 1 : 0);
            case UUID -> of((UUID) value, Long.MIN_VALUE);
            case SIGNED_UUID -> of((UUID) value, 0);
            case INSTANT -> of((Instant) value);
            case DATE -> of(((LocalDate) value).toEpochDay());
            case ENUM -> of(ordinal(column, value instanceof Enum<?> constant ? constant.name() : (String) value));
            case UNRECOGNIZED -> throw unknown();
        };
    }

    /** @param flipped the highest bit, if the halves sort as unsigned numbers */
    private static byte[] of(UUID id, long flipped) {
        return concat(of(id.getMostSignificantBits() ^ flipped), of(id.getLeastSignificantBits() ^ flipped));
    }

    private static byte[] of(Instant time) {
        return concat(of(time.getEpochSecond()), of(time.getNano()));
    }

    private static int ordinal(KeyColumn column, String constant) {
        int ordinal = column.getConstantsList().indexOf(constant);
        if (ordinal < 0) {
            throw new IllegalArgumentException("the constants are " + column.getConstantsList());
        }
        return ordinal;
    }

    /** Returns an integer as a {@code Long}, and an enum constant as its name. */
    public static Object read(KeyColumn column, ByteBuffer bytes) {
        return switch (column.getType()) {
            case STRING -> readText(bytes);
            case INTEGER -> readNumber(bytes);
            case BOOLEAN -> readNumber(bytes) != 0;
            case UUID -> new UUID(bytes.getLong(), bytes.getLong());
            case SIGNED_UUID -> new UUID(readNumber(bytes), readNumber(bytes));
            case INSTANT -> Instant.ofEpochSecond(readNumber(bytes), readNumber(bytes));
            case DATE -> LocalDate.ofEpochDay(readNumber(bytes));
            case ENUM -> constant(column, (int) readNumber(bytes));
            case UNRECOGNIZED -> throw unknown();
        };
    }

    /** Returns the text of each component, as {@link #parse} reads it. */
    public static List<String> texts(List<KeyColumn> columns, ByteBuffer key) {
        return columns.stream().map(column -> read(column, key).toString()).toList();
    }

    private static String constant(KeyColumn column, int ordinal) {
        if (ordinal >= column.getConstantsCount()) {
            throw new ShapeException("a key has an enum constant that a later release has added", null);
        }
        return column.getConstants(ordinal);
    }

    /** Encodes the text that {@code toString()} gives for what {@link #read} returns. */
    public static byte[] parse(KeyColumn column, String text) {
        try {
            return of(
                    column,
                    switch (column.getType()) {
                        case STRING, ENUM -> text;
                        case INTEGER -> Long.parseLong(text);
                        case BOOLEAN -> parseBoolean(text);
                        case UUID, SIGNED_UUID -> parseUuid(text);
                        case INSTANT -> Instant.parse(text);
                        case DATE -> LocalDate.parse(text);
                        case UNRECOGNIZED -> throw unknown();
                    });
        } catch (IllegalArgumentException | DateTimeException unfit) {
            throw new IllegalArgumentException(
                    "'" + text + "' does not fit the component " + KeyLayout.describe(List.of(column)) + " of the key",
                    unfit);
        }
    }

    /** {@link UUID#fromString} would fill up an id that has lost a digit. */
    private static UUID parseUuid(String text) {
        UUID id = UUID.fromString(text);
        if (!id.toString().equalsIgnoreCase(text)) {
            throw new IllegalArgumentException("a digit is missing");
        }
        return id;
    }

    private static boolean parseBoolean(String text) {
        if (!text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException("neither true nor false");
        }
        return text.equals("true");
    }

    private static ShapeException unknown() {
        return new ShapeException("the key has a type that a later release of Reactor Raft has added", null);
    }

    public static byte[] concat(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
