package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.reactorraft.json.internal.types.Reflection;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides about a stored property that its class does not read. */
final class UnknownProperties {
    private UnknownProperties() {}

    /**
     * Throws a {@link JsonFailure} that quotes no data, unless the property can be passed over.
     *
     * @param owner the object or its class
     * @param known the properties that the class reads
     * @param mayDrop whether its value is null, zero, false or empty, or the reader may ignore data
     */
    static void requireDroppable(
            Object owner, String name, @Nullable Collection<Object> known, boolean mayDrop, Dialect dialect) {
        Class<?> type = built(owner instanceof Class<?> given ? given : owner.getClass());
        // Only some versions of Jackson report what unwrapped parts leave over, so UnreportedProperties decides about
        // that.
        if (isComputed(type, name, dialect) || StoredClasses.unwraps(type)) {
            return;
        }
        String otherNaming = StoredJson.otherNaming(name, known);
        if (otherNaming != null) {
            throw new JsonFailure(otherNaming, "", false, null);
        }
        if (!mayDrop) {
            throw notRead(type, name);
        }
    }

    /** Whether the class writes the property without reading it, or did so under release 0.7. */
    static boolean isComputed(Class<?> type, String name, Dialect dialect) {
        return StoredClasses.isDerived(type, name) || (!dialect.isExact() && StoredClasses.isOfHelper(type, name));
    }

    static JsonFailure notRead(Class<?> type, String name) {
        String cure = StoredClasses.hasField(type, name)
                ? "Let Jackson read it again. If it is no part of the data, annotate it with @NotStored"
                : "Run the release that wrote it. Or keep that name with @JsonProperty(\"" + name
                        + "\"), convert it in a @JsonMigration, or drop it with @JsonIgnoreProperties(\"" + name
                        + "\") on the class";
        return new JsonFailure(
                "the JSON has the property '" + name + "', which " + type.getName() + " does not read", cure);
    }

    /** The class that a builder builds, or else the class itself. */
    static Class<?> built(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return outer != null
                        && Reflection.methods(type)
                                .anyMatch(method -> method.getName().equals("build")
                                        && method.getParameterCount() == 0
                                        && method.getReturnType() == outer)
                ? outer
                : type;
    }

    /**
     * What a {@code @JsonIgnoreProperties} means for stored data. Web teams use {@code ignoreUnknown}, and hide fields below a property, for
     * the sake of requests and responses. Neither allows dropping data, except for what release 0.7 wrote and did not read.
     *
     * @param below the class that the annotated property reads; null if it is a class that is annotated, or for writing
     * @param hasTypeId whether the annotated property names the class of its value
     */
    static JsonIgnoreProperties.@Nullable Value ignorals(
            JsonIgnoreProperties.@Nullable Value given, @Nullable Class<?> below, boolean hasTypeId, boolean isExact) {
        if (given == null) {
            return null;
        }
        JsonIgnoreProperties.Value strict = given.withoutIgnoreUnknown();
        if (below == null || (!isExact && given.getAllowGetters())) {
            return strict;
        }
        // A subtype may have the field that its base lacks.
        boolean hasSubtypes = hasTypeId
                || Modifier.isAbstract(below.getModifiers())
                || Reflection.annotation(below, JsonTypeInfo.class) != null;
        return strict.withIgnored(hasSubtypes ? Set.of() : removed(below, given));
    }

    /** Of the names in a class's {@code @JsonIgnoreProperties}, those that it has removed. The others only hide a field from the web. */
    static Set<String> removed(Class<?> type, JsonIgnoreProperties.@Nullable Value ignorals) {
        return ignorals == null
                ? Set.of()
                : ignorals.findIgnoredForDeserialization().stream()
                        .filter(name -> !StoredClasses.hasField(built(type), name))
                        .collect(Collectors.toSet());
    }
}
