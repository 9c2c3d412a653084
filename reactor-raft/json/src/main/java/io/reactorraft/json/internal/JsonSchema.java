package io.reactorraft.json.internal;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The JSON that one release can read as a type, and the parts of a command that do not fit.
 *
 * <p>The log stores it as a header and a JSON list of nodes, so this form must stay. A node has the keys below, and refers to another by its
 * place in the list. The first is the root. A node without a known key takes any value.
 *
 * <p><b>Threads.</b> Any.
 */
final class JsonSchema {
    /** In place of a node, takes any value. */
    static final int ANY = -1;

    /** The name of a class of the JDK. */
    static final String LEAF = "leaf";

    /** The texts of an enum. */
    static final String CONSTANTS = "constants";

    static final String SAME_AS = "as";
    static final String LIST = "list";
    static final String SET = "set";
    static final String KEYS = "keys";
    static final String VALUES = "values";

    /** The node of each type id. */
    static final String SUBTYPES = "subtypes";

    /** The property that holds the type id; empty if the id is the only key of a wrapper. */
    static final String TYPE_ID = "id";

    /** The node of each property. */
    static final String PROPERTIES = "properties";

    /** The {@linkplain StoredJson#bare bare} names of properties that are written, and passed over in reading. */
    static final String COMPUTED = "computed";

    /** The properties that are read or dropped, but no longer written: aliases, and those that the class has removed. */
    static final String FORMER = "former";

    static final String REQUIRED = "required";
    static final String KEEPS_OTHERS = "open";

    /** The properties that would read null as zero or false. */
    static final String PRIMITIVE = "primitive";

    /** Whether a migration changes the object before it is read. */
    static final String MIGRATES = "migrates";

    /** The most elements of an object that is stored as a list. */
    static final String PLACES = "places";

    private static final String HEADER = "json 1\n";

    /** The leaves that are checked, by reading the value as that class. */
    private static final Pattern SCALARS = Pattern.compile("java\\.(lang|math|time|util)\\.(?!Object$|Class$)\\w+");

    private final List<?> nodes;
    private final JsonMapping mapping;
    private final boolean isStrict;
    private final Map<String, JsonBinding<Object>> leaves = new ConcurrentHashMap<>();

    /** {@code isStrict}: whether an unknown property counts even if it is zero, false or empty. */
    JsonSchema(List<?> nodes, JsonMapping mapping, boolean isStrict) {
        this.nodes = nodes;
        this.mapping = mapping;
        this.isStrict = isStrict;
    }

    /** Null if the description is not of this form. */
    static @Nullable JsonSchema parse(String description, JsonMapping mapping, boolean isStrict) {
        if (!description.startsWith(HEADER)) {
            return null;
        }
        byte[] json = description.substring(HEADER.length()).getBytes(StandardCharsets.UTF_8);
        return new JsonSchema(
                (List<?>) Objects.requireNonNull(mapping.bind(Object.class).readTree(json)), mapping, isStrict);
    }

    /** Returns the node with this number, past those that only stand for another. An empty node takes any value. */
    Map<?, ?> node(@Nullable Object number) {
        Map<?, ?> node = number instanceof Integer place && place != ANY ? (Map<?, ?>) nodes.get(place) : Map.of();
        return node.containsKey(SAME_AS) ? node(node.get(SAME_AS)) : node;
    }

    String description() {
        return HEADER + new String(mapping.bind(Object.class).writeTree(nodes), StandardCharsets.UTF_8);
    }

    /**
     * The paths of what does not fit this schema, such as {@code Order.lines[].gift}. They quote no data but type ids and enum constants.
     *
     * @param writer the schema of the release that wrote the tree. What does not fit that either is beyond a description
     */
    List<String> misfits(@Nullable Object tree, JsonSchema writer) {
        Found here = check(tree);
        if (here.misfits.isEmpty() && here.computed.isEmpty()) {
            return List.of();
        }
        Found there = writer.check(tree);
        here.computed.removeAll(there.computed); // what is left is data to the writer
        here.misfits.addAll(here.computed);
        here.misfits.removeAll(there.misfits);
        here.migrated.removeAll(there.migrated); // a migration that the writer lacks was made for the writer's form
        return here.misfits.stream()
                .filter(path -> here.migrated.stream().noneMatch(owner -> isWithin(path, owner)))
                .toList();
    }

    private static boolean isWithin(String path, String owner) {
        return owner.isEmpty() || path.equals(owner) || path.startsWith(owner + ".");
    }

    /** The paths that one check has met. */
    private static final class Found {
        private final Set<String> misfits = new LinkedHashSet<>();
        private final Set<String> computed = new LinkedHashSet<>();
        private final Set<String> migrated = new HashSet<>();

        void add(String misfit) {
            misfits.add(misfit);
        }
    }

    private Found check(@Nullable Object tree) {
        Found found = new Found();
        check(0, tree, "", "", found);
        return found;
    }

    private void check(@Nullable Object number, @Nullable Object value, String path, String typeId, Found found) {
        if (value == null || !(number instanceof Integer place) || place == ANY) {
            return;
        }
        Map<?, ?> node = (Map<?, ?>) nodes.get(place);
        boolean fits = true;
        if (node.get(LEAF) instanceof String type) {
            fits = isRead(type, value);
        } else if (node.get(CONSTANTS) instanceof List<?> constants && !constants.contains(value.toString())) {
            found.add(below(path, value.toString()));
        } else if (node.containsKey(SAME_AS)) {
            check(node.get(SAME_AS), value, path, typeId, found);
        } else if (node.containsKey(LIST) || node.containsKey(SET)) {
            fits = value instanceof List<?> all && checkElements(node, all, path, found);
        } else if (node.containsKey(VALUES)) {
            fits = value instanceof Map<?, ?> all && checkEntries(node, all, path, found);
        } else if (node.containsKey(SUBTYPES)) {
            fits = checkSubtype(node, value, path, found);
        } else if (node.get(PLACES) instanceof Integer places) {
            fits = value instanceof List<?> all && all.size() <= places;
        } else if (node.containsKey(PROPERTIES)) {
            fits = value instanceof Map<?, ?> object && checkProperties(node, object, path, typeId, found);
        }
        if (!fits) {
            found.add(path.isEmpty() ? "(the whole command)" : path);
        }
    }

    private boolean isRead(String type, Object value) {
        Class<?> scalar = type.equals(value.getClass().getName())
                        || !SCALARS.matcher(type).matches()
                ? null
                : Class.forName(Object.class.getModule(), type);
        if (scalar == null) {
            return true;
        }
        JsonBinding<Object> leaf = leaves.computeIfAbsent(type, _ -> mapping.bind(scalar));
        try {
            leaf.read(leaf.writeTree(value), JsonBinding.Surplus.REFUSE);
            return true;
        } catch (JsonFailure unreadable) {
            return false;
        }
    }

    private boolean checkElements(Map<?, ?> node, List<?> elements, String path, Found found) {
        String inside = path + "[]";
        boolean isSet = node.containsKey(SET);
        elements.forEach(each -> check(node.get(isSet ? SET : LIST), each, inside, "", found));
        return !isSet || new HashSet<>(elements).size() == elements.size();
    }

    private boolean checkEntries(Map<?, ?> node, Map<?, ?> entries, String path, Found found) {
        String ofKeys = path + "[key]";
        String ofValues = path + "[]";
        entries.forEach((key, value) -> {
            check(node.get(KEYS), key, ofKeys, "", found);
            check(node.get(VALUES), value, ofValues, "", found);
        });
        return true;
    }

    /** Jackson wraps a value that is no object in a list, whatever the annotation says. */
    private boolean checkSubtype(Map<?, ?> node, Object value, String path, Found found) {
        String property = String.valueOf(node.get(TYPE_ID));
        Object id = null;
        Object content = value;
        if (value instanceof List<?> pair && pair.size() == 2) {
            id = pair.get(0);
            content = pair.get(1);
        } else if (value instanceof Map<?, ?> object && property.isEmpty() && object.size() == 1) {
            id = object.keySet().iterator().next();
            content = object.get(id);
        } else if (value instanceof Map<?, ?> object) {
            id = object.get(property);
        }
        if (!(id instanceof String name)) {
            return false;
        }
        Object subtype = mapAt(node, SUBTYPES).get(name);
        if (subtype == null) {
            found.add(below(path, name));
        }
        check(subtype, content, below(path, name), property, found);
        return true;
    }

    private boolean checkProperties(Map<?, ?> node, Map<?, ?> object, String path, String typeId, Found found) {
        Map<?, ?> properties = mapAt(node, PROPERTIES);
        if (Objects.equals(node.get(MIGRATES), true)) {
            found.migrated.add(path);
        }
        object.forEach((key, value) -> {
            String name = key.toString();
            if (value == null) {
                if (listAt(node, PRIMITIVE).contains(name)) {
                    found.add(below(path, name));
                }
            } else if (properties.containsKey(name)) {
                check(properties.get(name), value, below(path, name), "", found);
            } else if ((isStrict || hasData(value))
                    && !name.equals(typeId)
                    && !Objects.equals(node.get(KEEPS_OTHERS), true)) {
                (listAt(node, COMPUTED).contains(StoredJson.bare(name)) ? found.computed : found.misfits)
                        .add(below(path, name));
            }
        });
        listAt(node, REQUIRED).stream()
                .filter(name -> !object.containsKey(name))
                .forEach(name -> found.add(below(path, name + " (missing)")));
        return true;
    }

    static boolean hasData(Object value) {
        return (value instanceof Map<?, ?> || value instanceof List<?>)
                ? Narrowing.size(value) > 0
                : !StoredJson.isEmpty(value.toString(), value instanceof String);
    }

    static Map<?, ?> mapAt(Map<?, ?> node, String key) {
        return node.get(key) instanceof Map<?, ?> map ? map : Map.of();
    }

    static List<?> listAt(Map<?, ?> node, String key) {
        return node.get(key) instanceof List<?> list ? list : List.of();
    }

    private static String below(String path, String step) {
        return path.isEmpty() ? step : path + "." + step;
    }
}
