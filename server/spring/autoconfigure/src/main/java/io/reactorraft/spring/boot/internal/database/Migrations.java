package io.reactorraft.spring.boot.internal.database;

import io.reactorraft.spring.boot.internal.form.Exclusions;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/**
 * A marker bean that lets {@link ApplicationStore} run the application's migrations before it checks the table, which a
 * migration may create. Spring Boot makes this bean depend on Flyway, Liquibase and {@code spring.sql.init}, so
 * requesting the bean runs them. The node does not depend on this bean, because a migration may itself take a lock of
 * the group.
 */
public final class Migrations {
    public static final String BEAN = "raftMigrations";

    /**
     * Runs the migrations that have not run yet. Does nothing during a migration, because requesting this bean would
     * then be a circular dependency.
     */
    static void run(ConfigurableListableBeanFactory beans) {
        String[] migrations = beans.getBeanDefinition(BEAN).getDependsOn();
        if (migrations != null && Stream.of(migrations).noneMatch(beans::isCurrentlyInCreation)) {
            beans.getBean(BEAN);
        }
    }

    /**
     * Returns advice for the message about a missing table if the migrations use their own schema, where the store's
     * connection may not look. Returns an empty text otherwise.
     */
    static String schemaAdvice(Environment environment) {
        return Stream.of("spring.flyway.default-schema", "spring.flyway.schemas", "spring.liquibase.default-schema")
                .filter(property -> Exclusions.isSet(environment, property))
                .findFirst()
                .map(
                        property -> "Your migrations run in the schema that " + property
                                + " names. If they have made the table there, give"
                                + " that schema to the group's connection, too: in the URL, or with spring.datasource.hikari.schema.\n\n")
                .orElse("");
    }
}
