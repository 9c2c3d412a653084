package io.reactorraft.spring.boot.internal.database;

import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.form.Form;

/**
 * The reasons why a data source or a connection factory cannot serve as the group's store. The checks for JDBC and
 * R2DBC share these reasons, so that both fail the start with the same message and advice.
 */
enum Unfit {
    ROUTES("routes between databases, so the instances might not read the same record"),
    READS_ONLY("is read-only"),
    HAS_ONE_CONNECTION("has only one connection, which the group would keep for itself");

    private final String reason;

    Unfit(String reason) {
        this.reason = reason;
    }

    InvalidRaftPropertyException refusalOf(String bean) {
        return InvalidRaftPropertyException.of(
                Form.DATABASE_PROPERTY,
                "the bean '" + bean + "' " + reason,
                "Set " + DatabaseProperties.BEAN
                        + " to the name of a bean that writes to one database, and can spare a connection."
                        + " Or define a bean of type GroupStore.");
    }
}
