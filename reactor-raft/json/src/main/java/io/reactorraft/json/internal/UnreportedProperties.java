package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.reactorraft.json.internal.types.GetterSources;
import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.Reflection;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the dropped properties of one class that can be told only from all the properties of an object. Jackson reports no unknown
 * property beside {@code @JsonUnwrapped} or {@code @JsonAnySetter}. And a property that the class computes may have been a field, which was
 * renamed and has kept its getter.
 *
 * <p><b>Threads.</b> Any.
 */
final class UnreportedProperties {
    /** A field with one of these has no property of its own name. */
    private static final List<Class<? extends Annotation>> NOT_STORED =
            List.of(JsonBackReference.class, JacksonInject.class, JsonUnwrapped.class);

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

    /** For each computed property, the stored names of the fields from which it is computed. */
    private final Map<String, Set<String>> sources = new HashMap<>();

    private final Set<Object> known = new HashSet<>();
    private final boolean hidesUnknown;

    private UnreportedProperties(
            Type declared,
            Collection<Object> ofReader,
            Function<Class<?>, JsonInclude.Value> inclusion,
            JsonTypes types,
            Dialect dialect) {
        this.type = types.classOf(declared);
        this.dialect = dialect;
        collect(declared, "", "", types);
        known.addAll(ofReader);
        var ofClass = JsonInclude.Value.from((JsonInclude) types.annotation(declared, JsonInclude.class));
        Predicate<JsonTypes.Part> mayOmit = property -> {
            Class<?> held = types.classOf(property.type());
            var own =
                    JsonInclude.Value.from((JsonInclude) property.annotations().apply(JsonInclude.class));
            return Stream.of(inclusion.apply(held), ofClass, own).anyMatch(each -> omits(each, held));
        };
        List<JsonTypes.Part> properties = types.declared(declared);
        StoredClasses.computedGetters(type, !dialect.isExact())
                .forEach((name, getter) -> findSources(name, new GetterSources(type, getter), properties, mayOmit));
        this.hidesUnknown = (owners.size() > 1 || StoredClasses.takesAnyProperty(type))
                && owners.stream().map(Owner::type).noneMatch(StoredClasses::keepsAnyProperty);
    }

    /**
     * Null if Jackson reports all that the class drops.
     *
     * @param ofReader the properties that the deserializer lists, which for a builder are not those of the class
     * @param inclusion when the mapper writes a property of the class, by the type of that property
     */
    static @Nullable UnreportedProperties of(
            Type declared,
            Collection<Object> ofReader,
            Function<Class<?>, JsonInclude.Value> inclusion,
            JsonTypes types,
            Dialect dialect) {
        Class<?> type = types.classOf(declared);
        if (JsonTypes.isOfPlatform(type)
                || (StoredClasses.computedGetters(type, !dialect.isExact()).isEmpty()
                        && !StoredClasses.takesAnyProperty(type)
                        && !StoredClasses.unwraps(type))) {
            return null;
        }
        var found = new UnreportedProperties(declared, ofReader, inclusion, types, dialect);
        return found.hidesUnknown || !found.sources.isEmpty() ? found : null;
    }

    private static boolean omits(JsonInclude.Value inclusion, Class<?> type) {
        return switch (inclusion.getValueInclusion()) {
            case ALWAYS, USE_DEFAULTS -> false;
            case NON_NULL, NON_ABSENT, NON_EMPTY -> !type.isPrimitive();
            default -> true;
        };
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
                namesOf(property, prefix.isEmpty() && suffix.isEmpty())
                        .forEach(name -> known.add(prefix + name + suffix));
            }
        }
    }

    /** Records nothing if a source may be missing from the JSON for another reason than a change of the class. */
    private void findSources(
            String computed, GetterSources getter, List<JsonTypes.Part> properties, Predicate<JsonTypes.Part> mayOmit) {
        Set<String> names = new HashSet<>();
        for (String field : getter.fields()) {
            JsonTypes.Part source = properties.stream()
                    .filter(each -> StoredJson.bare(each.name()).equals(StoredJson.bare(field + JsonTypes.UNWRAPPED)))
                    .findFirst()
                    .orElse(null);
            if (source == null
                    || NOT_STORED.stream().anyMatch(each -> source.annotations().apply(each) != null)
                    || (!getter.isPlain() && mayOmit.test(source))) {
                return;
            }
            namesOf(source, true).forEach(name -> names.add(StoredJson.bare(name)));
        }
        if (!names.isEmpty()) {
            sources.put(computed, names);
        }
    }

    /** Jackson gives an alias no prefix or suffix. */
    private static List<String> namesOf(JsonTypes.Part property, boolean hasAliases) {
        String name = property.name().replace(JsonTypes.UNWRAPPED, "");
        List<String> names = new ArrayList<>(List.of(name));
        if (hasAliases) {
            names.add(Objects.requireNonNullElse(StoredJson.formerName(Reflection.setterOf(name)), name));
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
     * Throws {@link UnknownProperties#notRead} for a property with data that is lost.
     *
     * @param stored for each property, whether it has data
     */
    void requireRead(Map<String, Boolean> stored) {
        stored.forEach((name, hasData) -> {
            if (hasData
                    && !known.contains(name)
                    && !isRemoved(name)
                    && (isComputed(name) ? lacksItsSources(name, stored.keySet()) : hidesUnknown)) {
                throw UnknownProperties.notRead(type, name);
            }
        });
    }

    /** The release that wrote this property had none of the fields from which this one computes it. So it was data. */
    private boolean lacksItsSources(String computed, Set<String> stored) {
        Set<String> names = sources.get(StoredJson.bare(computed));
        return names != null && stored.stream().map(StoredJson::bare).noneMatch(names::contains);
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
}
