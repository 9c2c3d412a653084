package io.reactorraft.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The method runs only on the instance that leads. On a class, it holds for all methods that other classes can call.
 *
 * <p>With a name, as in {@code @LeaderOnly("invoices")}, the instance is meant that has the leadership of this name. So the jobs of an
 * application are spread over its instances. This needs the library {@code reactor-raft-coordination}. The name may have placeholders
 * and expressions, as in {@code @LeaderOnly("sync-${region}")}.
 *
 * <p>Elsewhere a call does nothing: it returns null, an empty {@code Optional}, or a publisher that completes empty. So it
 * suits {@code @Scheduled} methods, of which one instance then does the work.
 *
 * <p>A returned publisher is subscribed only while this instance leads, and is cancelled when it loses leadership. A method that
 * returns no publisher runs to its end even if leadership is lost meanwhile. Two instances may therefore overlap: where that does
 * harm, ask for {@link RaftLeadership#current} once, at the beginning. Return unless it says {@link
 * io.reactorraft.Leadership#leading}, and hand its term to the other side, which then refuses an older one. With a name, ask for {@code
 * Coordination.leadership(name).grant()}, and hand its fence over.
 *
 * <p>Calls within the same object are not seen. Whatever keeps a method from being guarded, as private, static and final ones are, is
 * refused at start.
 */
@Documented
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {

    /** The name of the leadership that the method needs. Empty: that of the whole group. */
    String value() default "";
}
