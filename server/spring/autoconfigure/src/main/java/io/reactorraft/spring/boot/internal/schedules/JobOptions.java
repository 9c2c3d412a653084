package io.reactorraft.spring.boot.internal.schedules;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringValueResolver;

/** Reads what {@link LeaderOnly} says of the job of one {@code @Scheduled}. */
public record JobOptions(LeaderOnly annotation, Method method, StringValueResolver resolver) {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** Without an id, a job is its bean and method. Each further {@code @Scheduled} of the method adds its number. */
    public Job job(String beanName, Scheduled scheduled, Schedule schedule) {
        String given = resolve(annotation.jobId());
        String id = given.isEmpty() ? beanName + "." + method.getName() : given;
        int number = AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class).stream()
                        .toList()
                        .indexOf(scheduled)
                + 1;
        Job job = Job.of(number > 1 ? id + "-" + number : id, schedule).repeats(annotation.repeats());
        Job retried = job.retries(
                annotation.retries(),
                duration("retryDelay", annotation.retryDelay()).orElse(RETRY_DELAY));
        Job limited =
                duration("timeout", annotation.timeout()).map(retried::timeout).orElse(retried);
        return duration("maxLateness", annotation.maxLateness())
                .map(limited::maxLateness)
                .orElse(limited);
    }

    /** A bare number could be meant in the {@code timeUnit} of {@code @Scheduled}, or in milliseconds. */
    private Optional<Duration> duration(String attribute, String given) {
        String text = resolve(given);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        String mistake = attribute + " is '" + text + "', which is no duration with a unit, such as 90s, 30m or 2h";
        if (!text.matches("[0-9]+[a-zA-Z]+|[pP].+")) {
            throw new IllegalArgumentException(mistake);
        }
        try {
            return Optional.of(DurationStyle.detectAndParse(text));
        } catch (IllegalArgumentException unknownUnit) {
            throw new IllegalArgumentException(mistake, unknownUnit);
        }
    }

    public String resolve(String text) {
        String resolved = resolver.resolveStringValue(text);
        if (resolved != null && resolved.contains("${")) {
            throw new IllegalArgumentException("a placeholder in '" + resolved + "' has no value");
        }
        return resolved == null ? "" : resolved.strip();
    }
}
