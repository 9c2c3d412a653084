package io.reactorraft.json.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the source of random classes, with Jackson's common annotations, and of a value of each. The classes compare all their fields in
 * {@code equals}, so the test does not rely on the comparison that it tests.
 */
final class GeneratedTypes {
    /**
     * A type in Java's syntax.
     *
     * @param value writes the expression of a random value
     * @param isOrdinary whether its values must be accepted
     */
    record Shape(String type, Supplier<String> value, boolean isOrdinary) {}

    private static final String HEAD = """
            import com.fasterxml.jackson.annotation.*;
            import java.math.*;
            import java.time.*;
            import java.util.*;
            import org.pcollections.*;
            public class Types {
              public enum Color { RED, GREEN { public String toString() { return "g"; } }, BLUE }
              public record Id(String value) {}
              public record Serial(long value) {}
              public record Pair(int one, int other) {}
              public sealed interface Event {}
              public record Opened(Id by) implements Event {}
              public record Closed() implements Event {}
            """;

    private static final List<String> HARMLESS = List.of(
            "@JsonProperty(\"stored_%s\")", "@JsonAlias(\"former_%s\")", "@JsonInclude(JsonInclude.Include.NON_NULL)");

    private static final List<String> RISKY = List.of(
            "@JsonIgnore",
            "@JsonInclude(JsonInclude.Include.NON_EMPTY)",
            "@JsonInclude(JsonInclude.Include.NON_DEFAULT)",
            "@JsonProperty(access = JsonProperty.Access.READ_ONLY)",
            "@JsonProperty(access = JsonProperty.Access.WRITE_ONLY)",
            "@JsonFormat(shape = JsonFormat.Shape.STRING)",
            "@JsonFormat(shape = JsonFormat.Shape.NUMBER)",
            "@JsonFormat(pattern = \"yyyy-MM-dd\")",
            "@JsonFormat(timezone = \"Asia/Tokyo\")",
            "@JsonSetter(nulls = Nulls.AS_EMPTY)",
            "@JsonUnwrapped",
            "@JsonRawValue");

    private static final List<String> OF_CLASSES = List.of(
            "@JsonIgnoreProperties(\"f0\")",
            "@JsonIncludeProperties(\"f0\")",
            "@JsonFormat(shape = JsonFormat.Shape.ARRAY)",
            "@JsonInclude(JsonInclude.Include.NON_DEFAULT)");

    private final Random random;
    private final StringBuilder source = new StringBuilder(HEAD);
    private final List<Shape> classes = new ArrayList<>();

    /** Class number N is {@code Types$TN}, and {@code Types.valueN()} gives a value. */
    GeneratedTypes(long seed, int count) {
        random = new Random(seed);
        for (int number = 0; number < count; number++) {
            Shape made = newClass("T" + number);
            classes.add(made);
            source.append("public static Object value%d() { return %s; }\n".formatted(number, made.value.get()));
        }
    }

    String source() {
        return source + "}";
    }

    boolean isOrdinary(int number) {
        return classes.get(number).isOrdinary;
    }

    private Shape newClass(String name) {
        List<Shape> parts =
                Stream.generate(() -> shape(2)).limit(1 + random.nextInt(3)).toList();
        boolean isOrdinary = parts.stream().allMatch(Shape::isOrdinary);
        List<String> declarations = new ArrayList<>();
        for (Shape part : parts) {
            String field = "f" + declarations.size();
            int kind = random.nextInt(6);
            isOrdinary &= kind != 0;
            String annotation =
                    kind == 0 ? pick(RISKY) : kind == 1 ? pick(HARMLESS).replace("%s", field) : "";
            declarations.add(annotation + " " + part.type + " " + field);
        }
        boolean isAnnotated = random.nextInt(10) == 0;
        source.append(isAnnotated ? pick(OF_CLASSES) : "@JsonIgnoreProperties(ignoreUnknown = true)");
        source.append(random.nextInt(3) > 0 ? record(name, declarations) : bean(name, parts, declarations));
        source.append(random.nextBoolean() ? " public int getTotal() { throw new AssertionError(); } }\n" : " }\n");
        return new Shape(
                name,
                () -> parts.stream()
                        .map(part -> part.value.get())
                        .collect(Collectors.joining(", ", "new " + name + "(", ")")),
                isOrdinary && !isAnnotated);
    }

    private String record(String name, List<String> declarations) {
        return " public record %s(%s) {".formatted(name, String.join(", ", declarations));
    }

    private static String bean(String name, List<Shape> parts, List<String> declarations) {
        StringBuilder body = new StringBuilder();
        List<String> parameters = new ArrayList<>();
        StringBuilder assignments = new StringBuilder();
        StringBuilder equal = new StringBuilder();
        for (int i = 0; i < parts.size(); i++) {
            String type = parts.get(i).type;
            body.append("%s; public %s getF#() { return f#; } public void setF#(%s v) { f# = v; }"
                    .formatted(declarations.get(i), type, type)
                    .replace("#", String.valueOf(i)));
            parameters.add(type + " f" + i);
            assignments.append("this.f%d = f%d;".formatted(i, i));
            equal.append(" && Objects.equals(f%d, o.f%d)".formatted(i, i));
        }
        return (" public static class # { %s public #() {} #(%s) { %s } public int hashCode() { return 1; }"
                        + " public boolean equals(Object any) { return any instanceof # o %s; }")
                .formatted(body, String.join(", ", parameters), assignments, equal)
                .replace("#", name);
    }

    private Shape shape(int depth) {
        if (depth == 0 || random.nextInt(3) == 0) {
            return classes.isEmpty() || random.nextInt(6) > 0
                    ? leaf()
                    : classes.get(random.nextInt(Math.min(classes.size(), 12)));
        }
        Shape element = shape(depth - 1);
        Shape key = key();
        return switch (random.nextInt(7)) {
            case 0 -> container("List<%s>", "List.<%s>of(#)", element);
            case 1 -> container("Set<%s>", "new LinkedHashSet<%1$s>(List.<%1$s>of(#))", element);
            case 2 -> container("PVector<%s>", "TreePVector.<%1$s>from(List.<%1$s>of(#))", element);
            case 3 ->
                new Shape(
                        "Optional<" + element.type + ">",
                        () -> "Optional.<%s>of(%s)".formatted(element.type, element.value.get()),
                        element.isOrdinary);
            case 4 -> map("PMap<%s>", "HashTreePMap.<%s>singleton(#)", key, element);
            default -> map("Map<%s>", "Map.<%s>of(#)", key, element);
        };
    }

    private Shape container(String type, String value, Shape element) {
        return new Shape(
                type.replace("%s", element.type),
                () -> value.formatted(element.type)
                        .replace(
                                "#",
                                Stream.generate(element.value)
                                        .limit(random.nextInt(3))
                                        .collect(Collectors.joining(", "))),
                element.isOrdinary);
    }

    private static Shape map(String type, String value, Shape key, Shape element) {
        String both = key.type + ", " + element.type;
        return new Shape(
                type.replace("%s", both),
                () -> value.replace("%s", both).replace("#", key.value.get() + ", " + element.value.get()),
                key.isOrdinary && element.isOrdinary);
    }

    private Shape key() {
        return pick(List.of(
                ordinary("String", "\"\"", "\"a.b\"", "\"@type\"", "\"\\u00e9\\n\""),
                ordinary("Long", "0L", "-1L", "Long.MAX_VALUE"),
                ordinary("UUID", "new UUID(1, 2)"),
                ordinary("Color", "Color.RED", "Color.GREEN"),
                ordinary("Id", "new Id(\"ann\")", "new Id(\"\")"),
                ordinary("Serial", "new Serial(7)"),
                ordinary("LocalDate", "LocalDate.of(2027, 6, 1)"),
                ordinary("Instant", "Instant.ofEpochSecond(1_800_000_000, 1)", "Instant.EPOCH"),
                random.nextInt(4) == 0 ? risky("Pair", "new Pair(1, 2)") : ordinary("Integer", "0", "7")));
    }

    private Shape leaf() {
        return random.nextBoolean()
                ? key()
                : pick(List.of(
                        ordinary("Boolean", "true", "false"),
                        ordinary("Double", "0.1", "-0.0", "1e300", "Double.NaN"),
                        ordinary("Float", "0.1f"),
                        ordinary(
                                "BigDecimal",
                                "new BigDecimal(\"12.50\")",
                                "new BigDecimal(\"0.1234567890123456789012\")"),
                        ordinary("Duration", "Duration.ofNanos(1_500_000_001L)", "Duration.ZERO"),
                        ordinary("Date", "new Date(1_800_000_000_123L)"),
                        ordinary("LocalDateTime", "LocalDateTime.of(2027, 6, 1, 19, 30)"),
                        ordinary("OffsetDateTime", "OffsetDateTime.parse(\"2027-06-01T19:30-07:00\")"),
                        ordinary(
                                "ZonedDateTime",
                                "ZonedDateTime.parse(\"2027-03-01T00:00+01:00[Europe/Berlin]\")",
                                "Instant.EPOCH.atZone(ZoneOffset.UTC)"),
                        ordinary("Locale", "Locale.forLanguageTag(\"sr-Latn-RS\")", "Locale.GERMANY"),
                        ordinary("Event", "new Opened(new Id(\"a\"))", "new Closed()"),
                        ordinary("Set<Color>", "EnumSet.noneOf(Color.class)", "EnumSet.of(Color.GREEN)"),
                        ordinary("SortedSet<Integer>", "new TreeSet<Integer>(List.of(2, 1))"),
                        risky("Date", "new java.sql.Timestamp(1)"),
                        risky("Number", "1L", "1", "0.5f"),
                        risky("Object", "1L", "\"text\"", "new Id(\"a\")")));
    }

    private Shape ordinary(String type, String... values) {
        return new Shape(type, () -> pick(List.of(values)), true);
    }

    private Shape risky(String type, String... values) {
        return new Shape(type, () -> pick(List.of(values)), false);
    }

    private <E> E pick(List<E> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
