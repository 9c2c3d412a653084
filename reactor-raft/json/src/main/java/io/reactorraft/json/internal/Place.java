package io.reactorraft.json.internal;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The node that describes a value, and the property and name of its subtype. Below an empty node, nothing counts as unknown. */
record Place(Map<?, ?> node, String typeId, String subtype) {

    /** @param number of the node that describes the declared type of the value */
    static Place of(JsonSchema schema, @Nullable Object number, @Nullable Object value) {
        Map<?, ?> node = schema.node(number);
        if (node.get(JsonSchema.TYPE_ID) instanceof String typeId
                && !typeId.isEmpty()
                && value instanceof Map<?, ?> object) {
            String subtype = String.valueOf(object.get(typeId));
            return new Place(
                    schema.node(JsonSchema.mapAt(node, JsonSchema.SUBTYPES).get(subtype)), typeId, subtype);
        }
        return new Place(node, "", "");
    }

    boolean isUnknown(Object name) {
        return node.get(JsonSchema.PROPERTIES) instanceof Map<?, ?> properties
                && (!properties.containsKey(name)
                        || JsonSchema.listAt(node, JsonSchema.FORMER).contains(name))
                && !name.equals(typeId)
                && !node.containsKey(JsonSchema.KEEPS_OTHERS);
    }

    /** Whether the class writes this property, and passes over it in reading. */
    boolean isComputed(Object name) {
        return node.get(JsonSchema.COMPUTED) instanceof List<?> computed
                && computed.contains(StoredJson.bare(name.toString()))
                && !JsonSchema.mapAt(node, JsonSchema.PROPERTIES).containsKey(name);
    }

    /** The properties that the class reads and writes. */
    List<String> names() {
        return JsonSchema.mapAt(node, JsonSchema.PROPERTIES).keySet().stream()
                .filter(name -> !JsonSchema.listAt(node, JsonSchema.FORMER).contains(name))
                .map(String::valueOf)
                .toList();
    }

    boolean isMap() {
        return node.containsKey(JsonSchema.VALUES);
    }

    /** The step of a path that leads to a child, such as {@code .price} or {@code (Card).digits}. A key of a map is data. */
    String step(Object name) {
        return isMap() ? "[]" : (subtype.isEmpty() ? "" : "(" + subtype + ")") + "." + name;
    }

    @Nullable
    Object child(Object name) {
        return isMap()
                ? node.get(JsonSchema.VALUES)
                : JsonSchema.mapAt(node, JsonSchema.PROPERTIES).get(name);
    }

    @Nullable
    Object element() {
        return node.get(node.containsKey(JsonSchema.SET) ? JsonSchema.SET : JsonSchema.LIST);
    }
}
