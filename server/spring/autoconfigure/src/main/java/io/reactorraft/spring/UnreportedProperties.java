package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.reactorraft.spring.internal.json.Dialect;
import io.reactorraft.spring.internal.json.JsonTypes;
import io.reactorraft.spring.internal.json.StoredJson;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Finds the dropped properties of one class that can be told only from all the properties of an object. Jackson reports no unknown
 * property beside {@code @JsonUnwrapped} or {@code @JsonAnySetter}. And a property that the class computes may have been a field, which was
 * renamed and has kept its getter.
 *
 * <p><b>Threads.</b> Any.
 */
final class UnreportedProperties {
    /** Stands for the text of an object or an array that is not empty. */
    static final String STRUCTURE = "{...}";

    /** The class itself or a part that is unwrapped into it, with what the names of its properties begin and end with. */
    private record Owner(Class<?> type, String prefix, String suffix, Set<String> removed) {
        @Nullable
        String ownName(String stored) {
            return stored.length() >= prefix.length() + suffix.length()
                            && stored.startsWith(prefix)
                            && stored.endsWith(suffix)
                    ? stored.substring(prefix.length(), stored.length() - suffix.length())
                    : null;
        }
    }

    private final Class<?> type;
    private final Dialect dialect;
    private final List<Owner> owners = new ArrayList<>();

    /** For each property that is read, the names under which it may be stored. */
    private final List<Set<String>> read = new ArrayList<>();

    private final Set<Object> known = new HashSet<>();
    private final Map<String, Method> computed;
    private final boolean hidesUnknown;

    private UnreportedProperties(Type declared, Collection<Object> ofReader, JsonTypes types, Dialect dialect) {
        this.type = types.classOf(declared);
        this.dialect = dialect;
        this.computed = StoredClasses.computedGetters(type, !dialect.isExact());
        collect(declared, "", "", types);
        known.addAll(ofReader);
        this.hidesUnknown = (owners.size() > 1 || StoredClasses.takesAnyProperty(type))
                && owners.stream().map(Owner::type).noneMatch(StoredClasses::keepsAnyProperty);
    }

    /**
     * Null if Jackson reports all that the class drops.
     *
     * @param ofReader the properties that the deserializer lists, which for a builder are not those of the class
     */
    static @Nullable UnreportedProperties of(
            Type declared, Collection<Object> ofReader, JsonTypes types, Dialect dialect) {
        Class<?> type = types.classOf(declared);
        if (JsonTypes.isOfPlatform(type)
                || (StoredClasses.computedGetters(type, !dialect.isExact()).isEmpty()
                        && !StoredClasses.takesAnyProperty(type)
                        && StoredClasses.members(type)
                                .noneMatch(each -> each.isAnnotationPresent(JsonUnwrapped.class)))) {
            return null;
        }
        return new UnreportedProperties(declared, ofReader, types, dialect);
    }

    private void collect(Type declared, String prefix, String suffix, JsonTypes types) {
        Class<?> owner = types.classOf(declared);
        var ignorals = (JsonIgnoreProperties) types.annotation(declared, JsonIgnoreProperties.class);
        owners.add(new Owner(
                owner, prefix, suffix, UnknownProperties.removed(owner, JsonIgnoreProperties.Value.from(ignorals))));
        if (types.annotation(declared, JsonIdentityInfo.class) instanceof JsonIdentityInfo identity) {
            known.add(prefix + identity.property() + suffix);
        }
        for (JsonTypes.Part property : types.declared(declared)) {
            if (property.annotations().apply(JsonUnwrapped.class) instanceof JsonUnwrapped part && part.enabled()) {
                if (owners.size() < JsonShape.MAX_TYPES) { // a class may unwrap itself
                    Type content = Objects.requireNonNullElse(types.contentOf(property.type()), property.type());
                    collect(content, prefix + part.prefix(), part.suffix() + suffix, types);
                }
            } else if (property.name().endsWith(JsonTypes.UNWRAPPED)) {
                Set<String> names = new HashSet<>();
                namesOf(property, prefix.isEmpty() && suffix.isEmpty())
                        .forEach(name -> names.add(prefix + name + suffix));
                read.add(names);
                known.addAll(names);
            }
        }
    }

    /** Jackson gives an alias no prefix or suffix. */
    private static List<String> namesOf(JsonTypes.Part property, boolean hasAliases) {
        String name = property.name().replace(JsonTypes.UNWRAPPED, "");
        List<String> names = new ArrayList<>(List.of(name));
        if (hasAliases) {
            names.add(Objects.requireNonNullElse(StoredJson.formerName("set" + StringUtils.capitalize(name)), name));
        }
        if (hasAliases && property.annotations().apply(JsonAlias.class) instanceof JsonAlias alias) {
            names.addAll(List.of(alias.value()));
        }
        if (property.annotations().apply(JsonTypeInfo.class) instanceof JsonTypeInfo info
                && info.include() == JsonTypeInfo.As.EXTERNAL_PROPERTY) {
            names.add(info.property().isEmpty() ? info.use().getDefaultPropertyName() : info.property());
        }
        return names;
    }

    /**
     * Throws as {@link UnknownProperties#requireDroppable} does.
     *
     * @param stored the text of each property: empty if it has no data, or {@link #STRUCTURE}
     * @param value what was read from these
     */
    void requireRead(Map<String, String> stored, @Nullable Object value) {
        stored.forEach((name, text) -> {
            if (text.isEmpty() || known.contains(name) || isRemoved(name)) {
                return;
            }
            if (hidesUnknown && !isComputed(name)) {
                UnknownProperties.requireDroppable(type, name, known, false, dialect);
            }
            Method getter = computed.get(StoredJson.bare(name));
            if (getter != null
                    && type.isInstance(value)
                    && read.stream().anyMatch(names -> names.stream().noneMatch(stored::containsKey))
                    && isLost(text, getter, Objects.requireNonNull(value))) {
                throw UnknownProperties.notRead(type, name);
            }
        });
    }

    private boolean isRemoved(String stored) {
        return owners.stream()
                .anyMatch(owner -> owner.removed().stream().anyMatch(removed -> removed.equals(owner.ownName(stored))));
    }

    private boolean isComputed(String stored) {
        return owners.stream().anyMatch(owner -> {
            String name = owner.ownName(stored);
            return name != null && UnknownProperties.isComputed(owner.type(), name, dialect);
        });
    }

    /** Whether the getter now shows the default of a field that the JSON lacks. Any other difference is a changed computation. */
    private boolean isLost(String stored, Method getter, Object owner) {
        Object now;
        try {
            now = ReflectionUtils.invokeMethod(getter, owner);
        } catch (RuntimeException lacksItsField) {
            return true;
        }
        if (now instanceof Number || now instanceof Boolean || now instanceof String || now instanceof Enum<?>) {
            String text = now instanceof Enum<?> constant ? constant.name() : now.toString();
            return StoredJson.isEmpty(text, now instanceof String)
                    || (!text.equals(stored)
                            && StoredClasses.fields(type).stream()
                                    .anyMatch(field -> now.equals(ReflectionUtils.getField(field, owner))));
        }
        return now == null
                || now.equals(Optional.empty())
                || (now instanceof Collection<?> elements && elements.isEmpty())
                || (now instanceof Map<?, ?> map && map.isEmpty());
    }
}
