package io.reactorraft.spring.boot.internal.database;

import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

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
}
