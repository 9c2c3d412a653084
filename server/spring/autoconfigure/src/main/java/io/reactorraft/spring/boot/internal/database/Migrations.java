package io.reactorraft.spring.boot.internal.database;

import io.reactorraft.spring.boot.internal.form.Exclusions;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/**
 * A bean that Spring Boot makes after Flyway, Liquibase and {@code spring.sql.init} have run. The node does not depend on it, since a
 * migration may take a lock of the group.
 */
public final class Migrations {
    public static final String BEAN = "raftMigrations";

    /** Runs those that have not run, unless the caller is one of them. */
    static void run(ConfigurableListableBeanFactory beans) {
        String[] migrations = beans.getBeanDefinition(BEAN).getDependsOn();
        if (migrations != null && Stream.of(migrations).noneMatch(beans::isCurrentlyInCreation)) {
            beans.getBean(BEAN);
        }
    }

    /** What to do if the table is missing because the migrations have a schema of their own; empty if they have none. */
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
