package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.rows.Keyspace;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The application's methods for timers, or those for events. A stored value finds its method by the stored name of its class. Thread-safe. */
final class Methods<M> {

    private final Keyspace keyspace;
    private final String kind;
    private final String cure;
    private final Codecs codecs;
    private final StoredNames storedNames;
    private final Map<Class<?>, Bound<M>> byClass = new ConcurrentHashMap<>();
    private final Map<String, Bound<M>> byName = new ConcurrentHashMap<>();

    /** A method with the class of its argument. */
    record Bound<M>(String name, RowType<Object> type, M method) {}

    Methods(Keyspace keyspace, String kind, String cure, Codecs codecs, StoredNames storedNames) {
        this.storedNames = storedNames;
        this.keyspace = keyspace;
        this.kind = kind;
        this.cure = cure;
        this.codecs = codecs;
    }

    /** Adds the method for the class, or for each subtype if it is sealed. */
    synchronized List<Bound<M>> add(Class<?> type, M method) {
        Map<Class<?>, Bound<M>> added = new LinkedHashMap<>();
        Set<String> names = new HashSet<>(byName.keySet());
        for (Class<?> concrete : concreteClassesOf(type).distinct().toList()) {
            String name = Codecs.nameOf(concrete);
            if (!names.add(name)) {
                throw new IllegalArgumentException(
                        "the " + kind + " '" + name + "' has a method already, so " + concrete.getName()
                                + " cannot get one: each name may have one method. If they are two classes, give one of them a @StoredName");
            }
            RowType<Object> rowType = new RowType<>(
                    keyspace.key(name),
                    "the " + kind + " " + concrete.getName(),
                    codecs.ofAny(concrete),
                    List.of(),
                    storedNames.declare(keyspace, name));
            added.put(concrete, new Bound<>(name, rowType, method));
        }
        byClass.putAll(added);
        added.values().forEach(bound -> byName.put(bound.name, bound));
        return List.copyOf(added.values());
    }

    private Stream<Class<?>> concreteClassesOf(Class<?> type) {
        boolean isAbstract = Modifier.isAbstract(type.getModifiers()) && !type.isEnum();
        if (isAbstract && !type.isSealed()) {
            throw new IllegalArgumentException(
                    "the " + kind + " " + type.getName() + " is abstract: name a record, or make the type sealed");
        }
        Stream<Class<?>> below = type.isSealed() && !type.isEnum()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(this::concreteClassesOf)
                : Stream.empty();
        return isAbstract ? below : Stream.concat(Stream.of(type), below);
    }

    /** A value without a method would wait for ever, so it is refused before it is stored. */
    Bound<M> of(Object value) {
        Bound<M> bound = byClass.get(Codecs.classOf(value));
        if (bound == null) {
            throw new IllegalArgumentException("this instance has no method for the " + kind + " "
                    + value.getClass().getName() + ": " + cure);
        }
        return bound;
    }

    @Nullable
    Bound<M> named(String name) {
        return byName.get(name);
    }

    boolean isRetired(String name) {
        return storedNames.isRetired(keyspace, name);
    }

    Stream<Bound<M>> all() {
        return byName.values().stream().sorted(Comparator.comparing(Bound::name));
    }
}
