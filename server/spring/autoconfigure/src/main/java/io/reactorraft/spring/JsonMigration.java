package io.reactorraft.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a static method that changes the stored JSON of its class before the {@link JsonCodecs} read it:
 *
 * <pre>
 * record Flag(String name, double share) {
 *     &#64;JsonMigration
 *     static void migrate(Map&lt;String, Object&gt; json) {
 *         if (json.remove("percent") instanceof Number percent) {
 *             json.put("share", percent.doubleValue() / 100);
 *         }
 *     }
 * }
 * </pre>
 *
 * <p>The method gets the object's properties as mutable maps, lists, strings, numbers and booleans, wherever the class occurs in a state or
 * a command. It gets new objects as well as old ones, and must leave the new ones unchanged. Like {@code apply}, it must depend only on its
 * argument. Keep it for as long as a log, a snapshot or a backup may have the old form.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface JsonMigration {}
