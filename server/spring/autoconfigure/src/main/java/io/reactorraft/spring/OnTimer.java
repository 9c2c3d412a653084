package io.reactorraft.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method of a singleton bean that runs the due timers with one class of payload. For example:
 *
 * <pre>{@code
 * @OnTimer
 * void release(Release due, Tx tx) {
 *     tx.remove(seats, due.seat());
 * }
 * }</pre>
 *
 * <p>The method is part of the transaction that deletes the timer, as {@link io.reactorraft.coordination.table.Tables#onTimer} describes.
 * So it must not block, and must have no effect but through its {@code Tx}. It is called only after the application has become ready, and
 * until its shutdown begins. A stored timer finds its method by the {@link io.reactorraft.coordination.table.StoredName} of its payload's
 * class.
 *
 * <p>The start fails if the method has another signature, if it is {@code @Async}, {@link LeaderOnly} or a suspending function, or if a
 * class with the same stored name has a method already. It also fails for a payload that would not arrive whole: one whose content is known
 * only from a type argument, as in {@code Envelope<Release>}, or a Kotlin value class.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface OnTimer {}
