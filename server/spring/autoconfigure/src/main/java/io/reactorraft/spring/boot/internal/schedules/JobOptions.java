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

/**
 * Builds the {@link Job} for one {@code @Scheduled} annotation from the attributes of the method's {@link LeaderOnly}:
 * id, repeats, retries, timeout and lateness. It resolves placeholders, and throws an {@link IllegalArgumentException}
 * for an invalid value. {@code JobSchedulingProcessor} first uses it while Spring creates the bean, so a mistake is
 * found before any firing.
 */
public record JobOptions(LeaderOnly annotation, Method method, StringValueResolver resolver) {
    /** The delay before a retry if the annotation gives none. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /**
     * Builds the job. Its default id is {@code beanName.methodName}. Each {@code @Scheduled} of a method is a job of
     * its own, so the second and later annotations add their number to the id, as in {@code -2}.
     */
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

    /**
     * Parses a duration, which must have a unit. A bare number is refused, because it could mean milliseconds or the
     * {@code timeUnit} of {@code @Scheduled}.
     */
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

    /** Resolves the placeholders in the text, and refuses a placeholder that has no value. */
    public String resolve(String text) {
        String resolved = resolver.resolveStringValue(text);
        if (resolved != null && resolved.contains("${")) {
            throw new IllegalArgumentException("a placeholder in '" + resolved + "' has no value");
        }
        return resolved == null ? "" : resolved.strip();
    }
}
