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

/** What the annotations of a {@link LeaderOnly} method say of its schedules. Needs no class of the coordination. */
public record MarkedMethod(Method method, Class<?> type, LeaderOnly annotation) {
    boolean hasSchedule() {
        return !schedules().isEmpty();
    }

    /** Whether Spring makes a task of the method, if scheduling is enabled. */
    boolean isSwitchedOn(StringValueResolver resolver) {
        return schedules().stream()
                .anyMatch(each -> !Scheduled.CRON_DISABLED.equals(resolver.resolveStringValue(each.cron())));
    }

    /** False for a one-time task. */
    boolean recurs() {
        return schedules().stream()
                .anyMatch(each -> each.fixedDelay() >= 0
                        || each.fixedRate() >= 0
                        || !(each.cron() + each.fixedDelayString() + each.fixedRateString()).isEmpty());
    }

    /** Such a method returns before its work has begun, so the end of its run cannot be seen. */
    public boolean isAsync() {
        return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(Async.class)
                || MergedAnnotations.from(type, SearchStrategy.TYPE_HIERARCHY).isPresent(Async.class);
    }

    /** Whether the annotation asks for something that only a remembered job has. */
    boolean hasJobOptions() {
        return annotation.repeats() != 0
                || annotation.retries() != 0
                || !(annotation.jobId() + annotation.maxLateness() + annotation.timeout() + annotation.retryDelay())
                        .isEmpty();
    }

    /** False if the annotation is that of the class. */
    boolean isMarkedItself() {
        return AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class);
    }

    /** Null: a group with the memory remembers the method's jobs. */
    @Nullable
    String whyNotRemembered() {
        if (!recurs()) {
            return hasSchedule() ? "the method is a one-time task" : "the method has no @Scheduled";
        }
        if (!annotation.remember()) {
            return "remember is false";
        }
        return isAsync() ? "the method is @Async" : null;
    }

    private Set<Scheduled> schedules() {
        return AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class);
    }
}
