package io.reactorraft.json.internal;

import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares the row that an operator has given with the row that would be stored, because Jackson converts, rounds and fills in without a
 * word. It compares the values of each path without their order, since a set or a constructor may reorder elements. Its messages quote the
 * operator's own input. An instance checks one row.
 */
final class InputCheck {

    private static final int MAX_QUOTED = 100;
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\d(T\\d\\d:\\d\\d(:\\d\\d)?)?");
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,100}(\\.\\d{1,100})?([eE][-+]?\\d{1,4})?");

    private final JsonSchema schema;
    private final String typeName;
    private final Map<String, Column> given = new LinkedHashMap<>();

    /**
     * All values of one path.
     *
     * @param owner describes the object or the container that has them
     * @param name of the property; null for the row itself, and for the contents of a container
     */
    private record Column(
            String ownerPath, Place owner, @Nullable String name, Map<?, ?> node, List<@Nullable Object> values) {

        long empties() {
            return values.stream()
                    .filter(each -> each == null || !JsonSchema.hasData(each))
                    .count();
        }
    }

    InputCheck(JsonSchema schema, String typeName, @Nullable Object row) {
        this.schema = schema;
        this.typeName = typeName;
        collect(row, given);
    }

    private void collect(@Nullable Object row, Map<String, Column> all) {
        collect(0, row, "", Place.of(schema, null, null), null, all);
    }

    private void collect(
            @Nullable Object number,
            @Nullable Object value,
            String ownerPath,
            Place owner,
            @Nullable String name,
            Map<String, Column> all) {
        String path = ownerPath.isEmpty() ? typeName : ownerPath + (name == null ? "[]" : owner.step(name));
        Place place = Place.of(schema, number, value);
        all.computeIfAbsent(path, _ -> new Column(ownerPath, owner, name, place.node(), new ArrayList<>()))
                .values()
                .add(value);
        if (value instanceof List<?> elements) {
            elements.forEach(each -> collect(place.element(), each, path, place, null, all));
        } else if (value instanceof Map<?, ?> object) {
            object.forEach((key, content) -> {
                if (!place.isComputed(key)) {
                    collect(place.child(key), content, path, place, place.isMap() ? null : key.toString(), all);
                }
            });
        }
    }

    /** Returns the refusal of a row that cannot be read. What the class does not know is a clearer cause than Jackson's. */
    IllegalArgumentException explain(JsonFailure unreadable) {
        given.forEach(InputCheck::requireKnown);
        return new IllegalArgumentException(typeName + unreadable.path() + " cannot be read: " + unreadable.reason());
    }

    /** Throws an {@link IllegalArgumentException} unless the stored row says what the given row says. */
    void requireSame(@Nullable Object storedRow) {
        Map<String, Column> stored = new LinkedHashMap<>();
        collect(storedRow, stored);
        given.forEach((path, column) -> {
            Column kept = stored.get(path);
            boolean isMigrated = column.owner().node().containsKey(JsonSchema.MIGRATES);
            // A class may write more than its shape names, such as the id of an object.
            if (kept == null ? !isMigrated : !isUnknown(column)) {
                requireKnown(path, column);
            }
            if (kept != null) {
                requireUnchanged(path, column, kept);
            }
        });
        List<String> missing = stored.keySet().stream()
                .filter(path -> isEmptied(given.get(path), Objects.requireNonNull(stored.get(path))))
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(
                    "the row lacks " + String.join(", ", missing)
                            + ", which would become null, zero, false or empty. Give the whole row, and write such a value if it is meant");
        }
    }

    private static boolean isUnknown(Column column) {
        return column.name() != null && column.owner().isUnknown(column.name());
    }

    private static void requireKnown(String path, Column column) {
        if (isUnknown(column)) {
            throw new IllegalArgumentException(column.ownerPath() + " has no property " + quote(column.name())
                    + ". Its properties are " + column.owner().names());
        }
        boolean isPrimitive = column.name() != null
                && JsonSchema.listAt(column.owner().node(), JsonSchema.PRIMITIVE)
                        .contains(column.name());
        for (Object value : column.values()) {
            if (value == null && isPrimitive) {
                throw new IllegalArgumentException(path + " cannot be null");
            }
            if (column.node().get(JsonSchema.CONSTANTS) instanceof List<?> constants
                    && (value instanceof String || value instanceof Number)
                    && !constants.contains(value.toString())) {
                throw new IllegalArgumentException(
                        path + " is " + quote(value) + ", which is none of the constants " + constants);
            }
        }
    }

    /** A text may be stored as another text, as a time is in UTC, and digits in a text as their number. Any other change is a guess. */
    private static void requireUnchanged(String path, Column given, Column stored) {
        Map<Object, @Nullable Object> lost = byMeaning(given);
        Map<Object, @Nullable Object> gained = byMeaning(stored);
        List<Object> kept = lost.keySet().stream().filter(gained::containsKey).toList();
        kept.forEach(lost::remove);
        kept.forEach(gained::remove);
        if (gained.isEmpty() && stored.values().size() < given.values().size()) {
            return; // the class leaves such values out
        }
        if (gained.isEmpty()) {
            gained.putAll(byMeaning(stored)); // a value may have become that of a sibling
        }
        boolean hasOtherText = gained.values().stream().anyMatch(String.class::isInstance);
        boolean dropsZone = LocalDateTime.class.getName().equals(given.node().get(JsonSchema.LEAF));
        for (Object value : lost.values()) {
            boolean isSame = value instanceof String text
                    && (NUMBER.matcher(text).matches()
                            ? gained.containsKey(meaningOf(new BigDecimal(text)))
                            : hasOtherText && !(dropsZone && text.endsWith("Z")) && !isImpossibleTime(text));
            if (value != null && !isSame) {
                throw new IllegalArgumentException(path + " is " + quote(value) + ", and would be stored as "
                        + quote(gained.values().iterator().next()) + ". Write it as it is to be stored");
            }
        }
    }

    /** Jackson reads 30 February as a {@code Date} in March. */
    private static boolean isImpossibleTime(String text) {
        Matcher parts = TIME.matcher(text);
        try {
            if (parts.lookingAt()) {
                DateTimeFormatter.ISO_LOCAL_DATE_TIME.parse(
                        parts.group(1) == null ? parts.group() + "T00:00" : parts.group());
            }
            return false;
        } catch (DateTimeParseException impossible) {
            return true;
        }
    }

    private static Map<Object, @Nullable Object> byMeaning(Column column) {
        Map<Object, @Nullable Object> values = new LinkedHashMap<>();
        column.values().forEach(each -> values.put(meaningOf(each), each));
        return values;
    }

    /** The contents of objects and lists have paths of their own. */
    private static Object meaningOf(@Nullable Object value) {
        return switch (value) {
            case null -> Void.class;
            case Map<?, ?> _ -> Map.class;
            case List<?> _ -> List.class;
            case Number number -> new BigDecimal(number.toString()).stripTrailingZeros();
            default -> value;
        };
    }

    /** A missing property is accepted only if the class gives it a value of its own. */
    private boolean isEmptied(@Nullable Column before, Column stored) {
        Column owners = given.get(stored.ownerPath());
        return stored.name() != null
                && owners != null
                && owners.values().stream().anyMatch(Map.class::isInstance)
                && stored.values().size()
                        > (before == null ? 0 : before.values().size())
                && stored.empties() > (before == null ? 0 : before.empties());
    }

    private static String quote(@Nullable Object value) {
        String text = String.valueOf(value);
        String cut = text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "..." : text;
        return value instanceof String ? '"' + cut + '"' : cut;
    }
}
