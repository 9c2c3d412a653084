package io.reactorraft.spring.boot.internal.database;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Lazy;

/**
 * The properties of discovery through a database.
 *
 * @param database Whether the instances find each other through the application's database. If a GroupStore bean
 *     exists, it is used instead of the database.
 * @param databaseBean Name of the DataSource, ConnectionFactory or GroupStore bean to use, if the application has
 *     several.
 * @param initializeSchema When to create the table: embedded (only in an embedded database), always or never.
 */
@Lazy
@ConfigurationProperties("reactor-raft.discovery")
public record DatabaseProperties(
        @DefaultValue("false") Boolean database,
        @Nullable String databaseBean,
        @DefaultValue("embedded") Initialization initializeSchema) {
    static final String BEAN = "reactor-raft.discovery.database-bean";
    static final String INITIALIZE = "reactor-raft.discovery.initialize-schema";

    /**
     * Says in which databases the starter creates the table. Spring Boot has such an enum too, but keeps
     * it in a module that an application may lack.
     */
    enum Initialization {
        /** In a database that runs inside the application. */
        EMBEDDED,
        /** In every database. */
        ALWAYS,
        /** In no database. */
        NEVER
    }
}
