package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringValueResolver;

/**
 * A {@link LeaderOnly} method, with the facts that its annotations give about its schedules. The processors use these
 * facts to decide whether the group can remember the method as a job, and to warn of options without an effect.
 *
 * @param type the class of the bean
 * @param annotation the method's own annotation, or else the annotation of the class
 */
public record MarkedMethod(Method method, Class<?> type, LeaderOnly annotation) {
    boolean hasSchedule() {
        return !schedules().isEmpty();
    }

    /** Returns whether the method has a schedule that is not disabled by the cron expression "-". */
    boolean isSwitchedOn(StringValueResolver resolver) {
        return schedules().stream()
                .anyMatch(each -> !Scheduled.CRON_DISABLED.equals(resolver.resolveStringValue(each.cron())));
    }

    /** Returns whether the method has a cron expression, a fixed delay or a fixed rate, unlike a one-time task. */
    boolean recurs() {
        return schedules().stream()
                .anyMatch(each -> each.fixedDelay() >= 0
                        || each.fixedRate() >= 0
                        || !(each.cron() + each.fixedDelayString() + each.fixedRateString()).isEmpty());
    }

    /**
     * Returns whether the method is {@code @Async}. Such a method returns at once, so the end of its run cannot be
     * seen.
     */
    public boolean isAsync() {
        return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(Async.class)
                || MergedAnnotations.from(type, SearchStrategy.TYPE_HIERARCHY).isPresent(Async.class);
    }

    /** Returns whether the annotation sets an option that only a remembered job has. */
    boolean hasJobOptions() {
        return annotation.repeats() != 0
                || annotation.retries() != 0
                || !(annotation.jobId() + annotation.maxLateness() + annotation.timeout() + annotation.retryDelay())
                        .isEmpty();
    }

    /** Returns whether the annotation is on the method, and not only on its class. */
    boolean isMarkedItself() {
        return AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class);
    }

    /** Returns why this method does not ask the group to record its runs, or null if it does. */
    @Nullable
    String whyNotRemembered() {
        if (!recurs()) {
            return hasSchedule() ? "the method is a one-time task" : "the method has no @Scheduled";
        }
        return annotation.remember() ? null : "remember is false";
    }

    private Set<Scheduled> schedules() {
        return AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class);
    }
}
