package io.reactorraft.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method {@code static void migrate(Map<String, Object> json)} that changes the stored JSON of its class before the
 * {@link JsonCodecs} read it. It is the same as {@link io.reactorraft.json.JsonMigration}, which has the rules and an example.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@io.reactorraft.json.JsonMigration
public @interface JsonMigration {}
