package io.reactorraft.json;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a static method that changes the stored JSON of its class before the codecs read it:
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
 * <p>The method gets the object's properties as mutable maps, lists, strings, numbers and booleans, wherever the class occurs in a row, a state or
 * a command. It gets new objects as well as old ones, and must leave the new ones unchanged. Like {@code apply}, it must depend only on its
 * argument. Keep it for as long as a log, a snapshot or a backup may have the old form.
 *
 * <p>The old release refuses the new form, so upgraded members cannot send commands of the class until the rollout has
 * finished. If the class had a migration before, neither can the old members.
 *
 * <p>Without a migration, reading treats a changed class as follows:
 *
 * <ul>
 *   <li>If you narrow a property from {@code double} to {@code float}, from {@code List} to {@code Set} or from
 *       {@code LocalDateTime} to {@code LocalDate}, the values that fit are read, and the others are refused.
 *   <li>A {@code JsonAnySetter} counts as reading a property only if a {@code JsonAnyGetter} writes it again.
 *   <li>Reading does not check a conversion that you define yourself, in a constructor, a deserializer, a
 *       {@code defaultImpl} or a {@code JsonFormat}.
 *   <li>A property that a getter now computes counts as data only if the JSON must have the getter's fields, and has
 *       none of them. So migrate a field that you replace with such a getter.
 * </ul>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface JsonMigration {}
