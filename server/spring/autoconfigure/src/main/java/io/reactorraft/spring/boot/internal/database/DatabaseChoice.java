package io.reactorraft.spring.boot.internal.database;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.form.Form;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Chooses the bean that holds the group's records, for {@link ApplicationStore}. The bean that the property
 * {@code database-bean} names comes first, then a {@link GroupStore}, and then a JDBC or R2DBC database. An ambiguous
 * choice fails the start, because instances that guessed different databases would form two groups.
 */
record DatabaseChoice(ConfigurableListableBeanFactory beans) {
    private static final String R2DBC = "io.r2dbc.spi.ConnectionFactory";

    /**
     * Returns the name of a {@link GroupStore}, a {@link DataSource} or an R2DBC connection factory.
     *
     * @param named the value of the property {@code database-bean}, or null if the property is not set
     */
    String beanName(@Nullable String named) {
        if (named != null && !named.isBlank()) {
            return checked(named.strip());
        }
        List<String> stores = candidates(GroupStore.class).toList();
        List<String> found =
                stores.isEmpty() ? databaseTypes().flatMap(this::candidates).toList() : stores;
        if (found.isEmpty()) {
            throw InvalidRaftPropertyException.of(
                    Form.DATABASE_PROPERTY,
                    "the application has no bean of type DataSource, ConnectionFactory or GroupStore",
                    "Add Spring Boot's starter for JDBC or R2DBC and a driver, and set spring.datasource.url or spring.r2dbc.url."
                            + " On a laptop and in tests, " + Form.STANDALONE_PROPERTY + "=true needs no database.");
        }
        if (found.size() > 1) {
            throw InvalidRaftPropertyException.of(
                    DatabaseProperties.BEAN,
                    "is not set, and the group could meet in each of the beans " + found,
                    "Set " + DatabaseProperties.BEAN + " to one of these names, alike on all instances.");
        }
        return found.get(0);
    }

    private String checked(String name) {
        List<String> known = Stream.concat(Stream.of(GroupStore.class), databaseTypes())
                .flatMap(this::namesOf)
                .toList();
        if (!known.contains(name)) {
            throw InvalidRaftPropertyException.of(
                    DatabaseProperties.BEAN,
                    "no DataSource, ConnectionFactory or GroupStore has the name '" + name + "'; there are " + known,
                    "Correct " + DatabaseProperties.BEAN + ", or remove it.");
        }
        return name;
    }

    /** Returns the name of the only or primary bean of this type, and otherwise the names of all beans of the type. */
    private Stream<String> candidates(Class<?> type) {
        try {
            return Stream.of(beans.resolveNamedBean(type).getBeanName());
        } catch (NoSuchBeanDefinitionException noneOrSeveral) {
            return namesOf(type);
        }
    }

    private Stream<String> namesOf(Class<?> type) {
        return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type));
    }

    private static Stream<Class<?>> databaseTypes() {
        return isPresent(R2DBC)
                ? Stream.of(ClassUtils.resolveClassName(R2DBC, DatabaseChoice.class.getClassLoader()), DataSource.class)
                : Stream.of(DataSource.class);
    }

    /** Returns whether this class of an optional library is on the class path. */
    static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, DatabaseChoice.class.getClassLoader());
    }
}
