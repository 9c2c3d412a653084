package io.reactorraft.spring.internal.json;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names the property of {@code getXPlace()} after its field {@code xPlace}. From 2.20 on Jackson has a feature for that. Earlier versions
 * would write {@code XPlace}, and members on different versions of Spring Boot share one log.
 */
public final class Jackson2FieldNames extends DefaultAccessorNamingStrategy.Provider {
    private static final long serialVersionUID = 1;
    private static final String FEATURE = "FIX_FIELD_NAME_UPPER_CASE_PREFIX";

    private Jackson2FieldNames() {}

    public static JsonMapper.Builder applyTo(JsonMapper.Builder mapper) {
        return Stream.of(MapperFeature.values())
                .filter(feature -> feature.name().equals(FEATURE))
                .findFirst()
                .map(mapper::enable)
                .orElseGet(() -> mapper.accessorNaming(new Jackson2FieldNames()));
    }

    @Override
    public AccessorNamingStrategy forPOJO(MapperConfig<?> config, AnnotatedClass type) {
        return new AfterFields(super.forPOJO(config, type), type);
    }

    @Override
    public AccessorNamingStrategy forBuilder(MapperConfig<?> config, AnnotatedClass type, BeanDescription built) {
        return new AfterFields(super.forBuilder(config, type, built), type);
    }

    private static final class AfterFields extends AccessorNamingStrategy {
        private final AccessorNamingStrategy standard;
        private final Set<String> fields = new HashSet<>();

        /** The names of the fields and constructor parameters for which Jackson's standard naming finds no getter or setter. */
        private final Set<String> unmatched = new TreeSet<>();

        AfterFields(AccessorNamingStrategy standard, AnnotatedClass type) {
            this.standard = standard;
            type.fields().forEach(field -> fields.add(field.getName()));
            unmatched.addAll(fields);
            type.getConstructors().stream()
                    .flatMap(constructor -> Stream.of(constructor.getAnnotated().getParameters()))
                    .forEach(parameter -> unmatched.add(parameter.getName()));
            unmatched.removeIf(name -> name.chars().limit(2).allMatch(Character::isLowerCase));
            type.fields().forEach(this::forgetIfRenamedOrTransient);
            type.memberMethods().forEach(this::forgetItsProperty);
        }

        private void forgetIfRenamedOrTransient(AnnotatedField field) {
            JsonProperty property = field.getAnnotation(JsonProperty.class);
            if (property == null ? field.isTransient() : !property.value().isEmpty()) {
                unmatched.remove(field.getName());
            }
        }

        private void forgetItsProperty(AnnotatedMethod method) {
            String name = method.getName();
            Stream.of(
                            standard.findNameForRegularGetter(method, name),
                            standard.findNameForIsGetter(method, name),
                            standard.findNameForMutator(method, name))
                    .filter(Objects::nonNull)
                    .forEach(unmatched::remove);
        }

        private @Nullable String afterItsField(@Nullable String name) {
            return name == null || fields.contains(name)
                    ? name
                    : unmatched.stream()
                            .filter(name::equalsIgnoreCase)
                            .findFirst()
                            .orElse(name);
        }

        @Override
        public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
            return afterItsField(standard.findNameForIsGetter(method, name));
        }

        @Override
        public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
            return afterItsField(standard.findNameForRegularGetter(method, name));
        }

        @Override
        public @Nullable String findNameForMutator(AnnotatedMethod method, String name) {
            return afterItsField(standard.findNameForMutator(method, name));
        }

        @Override
        public String modifyFieldName(AnnotatedField field, String name) {
            return standard.modifyFieldName(field, name);
        }
    }
}
