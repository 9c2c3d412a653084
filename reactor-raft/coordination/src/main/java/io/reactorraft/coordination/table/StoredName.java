package io.reactorraft.coordination.table;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The name under which the tables store a timer's payload, an event, or a request of {@link Tables#once}. By default it is the simple name
 * of the class. Give a class its former name when you rename it, or a name of its own if another class has the same simple name.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface StoredName {

    /** Has 1 to 128 characters, and no blank. */
    String value();
}
