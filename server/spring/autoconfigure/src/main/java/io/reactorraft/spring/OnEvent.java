package io.reactorraft.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method of a singleton bean that delivers the events of one class from the outbox of the tables. For example:
 *
 * <pre>{@code
 * @OnEvent
 * Mono<Void> confirm(SeatPaid event, String id) {
 *     return mail.send(event.guest(), id);
 * }
 * }</pre>
 *
 * <p>A stored event finds its method by the {@link io.reactorraft.coordination.table.StoredName} of its class. The second parameter is
 * optional, and gets the id by which a receiver can recognize a repetition.
 *
 * <p>An event is delivered when a {@code void} method returns, or when the returned {@code Publisher} completes. The method may block
 * without a time limit: it is never called twice at once, and its success counts however late it comes. A publisher is cancelled after ten
 * minutes, and the event is then tried again. {@link io.reactorraft.coordination.table.Tables#onEvent} describes the order and the retries.
 * The method is called only after the application has become ready. A shutdown cancels a delivery, which is then repeated.
 *
 * <p>The start fails if the method has another signature, if it is {@code @Async}, {@link LeaderOnly} or a suspending function, or if a
 * class with the same stored name has a method already. It also fails for an event that would not arrive whole: one whose content is known
 * only from a type argument, as in {@code Envelope<Paid>}, or a Kotlin value class.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface OnEvent {}
