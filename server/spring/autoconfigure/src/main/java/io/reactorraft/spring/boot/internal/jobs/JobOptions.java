package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.time.Duration;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringValueResolver;

/** Reads what {@link LeaderOnly} says of the job of one {@code @Scheduled}. */
record JobOptions(LeaderOnly annotation, Method method, StringValueResolver resolver) {

    /** Without an id, a job is its bean and method. Each further {@code @Scheduled} of the method adds its number. */
    Job job(String beanName, Scheduled scheduled, Schedule schedule) {
        String given = resolve(annotation.jobId());
        String id = given.isEmpty() ? beanName + "." + method.getName() : given;
        int number = AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class).stream()
                        .toList()
                        .indexOf(scheduled)
                + 1;
        Job job = Job.of(number > 1 ? id + "-" + number : id, schedule).repeats(annotation.repeats());
        String lateness = resolve(annotation.maxLateness());
        return lateness.isEmpty() ? job : job.maxLateness(duration(lateness));
    }

    /** A bare number could be meant in the {@code timeUnit} of {@code @Scheduled}, or in milliseconds. */
    private static Duration duration(String text) {
        if (!text.matches("[0-9]+[a-zA-Z]+|[pP].+")) {
            throw new IllegalArgumentException(
                    "maxLateness is '" + text + "', which is no duration with a unit, such as 90s, 30m or 2h");
        }
        return DurationStyle.detectAndParse(text);
    }

    /** Such a method returns before its work has begun, so the end of its run cannot be seen. */
    boolean isAsync(Class<?> type) {
        return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(Async.class)
                || MergedAnnotations.from(type, SearchStrategy.TYPE_HIERARCHY).isPresent(Async.class);
    }

    String resolve(String text) {
        String resolved = resolver.resolveStringValue(text);
        if (resolved != null && resolved.contains("${")) {
            throw new IllegalArgumentException("a placeholder in '" + resolved + "' has no value");
        }
        return resolved == null ? "" : resolved.strip();
    }
}
