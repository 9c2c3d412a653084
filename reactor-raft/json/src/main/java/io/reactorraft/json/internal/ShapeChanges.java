package io.reactorraft.json.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds what a later shape of a class has removed or retyped. Additions are no changes, since they lose nothing. */
final class ShapeChanges {

    /** Each of these holds all values of those before it. An earlier release refuses a number that is too large for it. */
    private static final List<String> INTEGERS =
            List.of(Byte.class.getName(), Short.class.getName(), Integer.class.getName(), Long.class.getName());

    private static final List<String> KINDS = List.of(
            JsonSchema.LEAF,
            JsonSchema.CONSTANTS,
            JsonSchema.LIST,
            JsonSchema.SET,
            JsonSchema.VALUES,
            JsonSchema.SUBTYPES,
            JsonSchema.PLACES,
            JsonSchema.PROPERTIES);

    private static final String MIGRATE = "convert the stored JSON in a @JsonMigration";

    private final JsonSchema earlier;
    private final JsonSchema later;
    private final Set<List<Object>> compared = new HashSet<>();
    private final List<Change> changes = new ArrayList<>();

    /**
     * One change.
     *
     * @param isDeclared whether the later class says how to read the earlier form
     * @param misleadsEarlier whether the earlier release would misread a row of the later one
     */
    record Change(String what, String cure, boolean isDeclared, boolean misleadsEarlier) {}

    private ShapeChanges(JsonSchema earlier, JsonSchema later) {
        this.earlier = earlier;
        this.later = later;
    }

    static List<Change> between(JsonSchema earlier, JsonSchema later, String typeName) {
        ShapeChanges comparison = new ShapeChanges(earlier, later);
        comparison.compare(0, 0, typeName, false);
        return comparison.changes;
    }

    private void compare(@Nullable Object before, @Nullable Object after, String path, boolean isMigrated) {
        Map<?, ?> was = earlier.node(before);
        Map<?, ?> is = later.node(after);
        if (was.isEmpty() || is.isEmpty() || !compared.add(Arrays.asList(before, after, isMigrated))) {
            return; // a value with a reader of its own is judged when it is read
        }
        boolean migrates = isMigrated || is.containsKey(JsonSchema.MIGRATES);
        if (!isSameKind(was, is)) {
            retyped(path, migrates);
            return;
        }
        for (String content : List.of(JsonSchema.LIST, JsonSchema.SET, JsonSchema.KEYS, JsonSchema.VALUES)) {
            compare(was.get(content), is.get(content), path + "[]", migrates);
        }
        JsonSchema.listAt(was, JsonSchema.CONSTANTS).stream()
                .filter(constant -> !JsonSchema.listAt(is, JsonSchema.CONSTANTS).contains(constant))
                .forEach(constant -> changes.add(new Change(
                        path + " no longer has the constant " + constant,
                        "keep it, or give another constant @JsonAlias(\"" + constant + "\")",
                        migrates,
                        false)));
        JsonSchema.mapAt(was, JsonSchema.SUBTYPES).forEach((id, subtype) -> {
            Object now = JsonSchema.mapAt(is, JsonSchema.SUBTYPES).get(id);
            if (now == null) {
                changes.add(new Change(
                        path + " no longer has the subtype " + id,
                        "keep it, or give its renamed class @JsonTypeName(\"" + id + "\")",
                        migrates,
                        false));
            }
            compare(subtype, now, path + "(" + id + ")", migrates);
        });
        compareProperties(was, is, path, migrates);
    }

    private static boolean isSameKind(Map<?, ?> was, Map<?, ?> is) {
        int width = INTEGERS.indexOf(String.valueOf(was.get(JsonSchema.LEAF)));
        boolean isWidened = width >= 0 && INTEGERS.indexOf(String.valueOf(is.get(JsonSchema.LEAF))) > width;
        return KINDS.stream().allMatch(kind -> was.containsKey(kind) == is.containsKey(kind))
                && (isWidened || Objects.equals(was.get(JsonSchema.LEAF), is.get(JsonSchema.LEAF)))
                && Objects.equals(was.get(JsonSchema.TYPE_ID), is.get(JsonSchema.TYPE_ID))
                && Objects.equals(was.get(JsonSchema.PLACES), is.get(JsonSchema.PLACES));
    }

    private void compareProperties(Map<?, ?> was, Map<?, ?> is, String owner, boolean migrates) {
        Map<?, ?> properties = JsonSchema.mapAt(is, JsonSchema.PROPERTIES);
        JsonSchema.mapAt(was, JsonSchema.PROPERTIES).forEach((name, type) -> {
            if (JsonSchema.listAt(was, JsonSchema.FORMER).contains(name)) {
                return; // the earlier shape did not write it either
            }
            String path = owner + "." + name;
            if (!properties.containsKey(name)
                    || JsonSchema.listAt(is, JsonSchema.FORMER).contains(name)) {
                changes.add(new Change(
                        path + " is removed or renamed",
                        "keep the stored name with @JsonProperty(\"" + name
                                + "\"), which allows a rollback, or drop it with" + " @JsonIgnoreProperties(\"" + name
                                + "\") on the class, or " + MIGRATE,
                        migrates || properties.containsKey(name) || is.containsKey(JsonSchema.KEEPS_OTHERS),
                        true));
            } else if (JsonSchema.listAt(was, JsonSchema.PRIMITIVE).contains(name)
                    != JsonSchema.listAt(is, JsonSchema.PRIMITIVE).contains(name)) {
                retyped(path, migrates); // one of the two would read null as zero
                return;
            }
            compare(type, properties.get(name), path, migrates);
        });
        JsonSchema.listAt(is, JsonSchema.REQUIRED).stream()
                .filter(name -> !JsonSchema.mapAt(was, JsonSchema.PROPERTIES).containsKey(name))
                .forEach(name -> changes.add(new Change(
                        owner + "." + name + " is new and required",
                        "make it optional, or " + MIGRATE,
                        migrates,
                        false)));
    }

    private void retyped(String path, boolean migrates) {
        changes.add(
                new Change(path + " has another type", "add a new property instead, or " + MIGRATE, migrates, true));
    }
}
