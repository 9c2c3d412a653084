package io.reactorraft.spring.boot.internal.tables;

import io.reactorraft.coordination.table.Rows;
import io.reactorraft.coordination.table.Tables;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;

/**
 * Makes the lazy singletons that may declare a table, because the verification must know all tables of a release. It would accept an unfit
 * class that it has not seen, and would take a table that it has not seen for a dropped one.
 *
 * <p>Such a bean takes or keeps the tables or a table. A bean that only uses such a bean stays lazy. Runs on the thread that makes beans.
 */
final class LazyDeclarations {
    private final ConfigurableListableBeanFactory beans;

    LazyDeclarations(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    void makeBeans() {
        for (String name : beans.getBeanDefinitionNames()) {
            BeanDefinition definition = beans.getMergedBeanDefinition(name);
            if (definition.isLazyInit()
                    && definition.isSingleton()
                    && !definition.isAbstract()
                    && !beans.containsSingleton(name)
                    && mayDeclare(name, definition)) {
                beans.getBean(name);
            }
        }
    }

    private boolean mayDeclare(String name, BeanDefinition definition) {
        Class<?> type = beans.getType(name, false);
        if (type != null && Tables.class.isAssignableFrom(type)) {
            return false; // an application without tables makes none
        }
        String configuration = definition.getFactoryBeanName();
        return (type != null && Rows.class.isAssignableFrom(type))
                || usesTables(type, true)
                || (definition instanceof RootBeanDefinition root && takesTables(root.getResolvedFactoryMethod()))
                || (configuration != null && usesTables(beans.getType(configuration, false), false));
    }

    /** @param withParts whether to look into the fields that are no beans, such as an application's own wrapper of a table */
    private boolean usesTables(@Nullable Class<?> found, boolean withParts) {
        if (found == null || isOfFramework(found)) {
            return false;
        }
        Class<?> type = ClassUtils.getUserClass(found);
        try {
            return Stream.of(type.getDeclaredConstructors()).anyMatch(LazyDeclarations::takesTables)
                    || fieldsOf(type)
                            .anyMatch(field -> namesTables(field.getGenericType())
                                    || (withParts && usesTables(field.getType(), false) && !isBean(field.getType())))
                    || (withParts
                            && hierarchyOf(type)
                                    .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                                    .anyMatch(method -> method.getReturnType() == void.class && takesTables(method)));
        } catch (LinkageError | TypeNotPresentException ofAnAbsentLibrary) {
            return false; // Spring could not inject anything into this class either
        }
    }

    private boolean isBean(Class<?> type) {
        return beans.getBeanNamesForType(type, true, false).length > 0;
    }

    private static boolean isOfFramework(Class<?> type) {
        return type.getClassLoader() == null || type.getName().startsWith("org.springframework.");
    }

    private static Stream<Class<?>> hierarchyOf(Class<?> type) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass);
    }

    private static Stream<Field> fieldsOf(Class<?> type) {
        return hierarchyOf(type).flatMap(each -> Stream.of(each.getDeclaredFields()));
    }

    private static boolean takesTables(@Nullable Executable code) {
        return code != null && Stream.of(code.getGenericParameterTypes()).anyMatch(LazyDeclarations::namesTables);
    }

    /** Also as in {@code ObjectProvider<Tables>}, or in a map of tables. */
    private static boolean namesTables(Type type) {
        return switch (type) {
            case Class<?> plain -> plain == Tables.class || Rows.class.isAssignableFrom(plain);
            case ParameterizedType generic ->
                namesTables(generic.getRawType())
                        || Stream.of(generic.getActualTypeArguments()).anyMatch(LazyDeclarations::namesTables);
            default -> false;
        };
    }
}
