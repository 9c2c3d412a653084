package io.reactorraft.spring.boot.internal.schedules;

import io.reactorraft.coordination.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.util.StringUtils;

/**
 * Converts the tasks that Spring has parsed from {@code @Scheduled} into the coordination's {@link Schedule}s. Spring
 * computes the times of a cron expression, but would skip or repeat a firing when daylight saving time begins or ends.
 * {@code JobSchedulingProcessor} and {@code RaftJobs} use this class, which has no state.
 */
public final class TaskSchedules {
    /** The longest cron expression in a description. It leaves room for the zone within the limit of 256 characters. */
    private static final int MAX_EXPRESSION = 200;

    /**
     * Shorter intervals are rounded up to this value, because the group counts in milliseconds and Spring in
     * nanoseconds.
     */
    private static final Duration SHORTEST = Duration.ofMillis(1);

    private TaskSchedules() {}

    /** A cron schedule. An expression with fixed hours follows the wall clock, and any other keeps its real intervals. */
    private record Cron(String text, CronExpression expression, boolean hasFixedHours, ZoneId zone)
            implements Schedule {

        static Cron of(String text, ZoneId zone) {
            CronExpression expression = CronExpression.parse(text.strip());
            LocalDateTime first = expression.next(LocalDate.EPOCH.atStartOfDay());
            boolean isHourly = first != null
                    && IntStream.range(0, 24)
                            .mapToObj(first::withHour)
                            .allMatch(time -> time.equals(expression.next(time.minusNanos(1))));
            return new Cron(text.strip(), expression, !isHourly, zone);
        }

        @Override
        public @Nullable Instant next(Instant after) {
            if (!hasFixedHours) {
                ZonedDateTime next = expression.next(after.atZone(zone));
                return next == null ? null : next.toInstant();
            }
            // While an hour repeats itself, its later times have passed already.
            return Stream.iterate(
                            expression.next(LocalDateTime.ofInstant(after, zone)), Objects::nonNull, expression::next)
                    .map(this::whenTheClockReaches)
                    .filter(after::isBefore)
                    .findFirst()
                    .orElse(null);
        }

        private Instant whenTheClockReaches(LocalDateTime time) {
            ZoneOffsetTransition change = zone.getRules().getTransition(time);
            return change != null && change.isGap()
                    ? change.getInstant()
                    : time.atZone(zone).toInstant();
        }

        @Override
        public String description() {
            return "cron " + shortened(text) + " in " + zone;
        }
    }

    public static Schedule cron(String expression, ZoneId zone) {
        return Cron.of(expression, zone);
    }

    /**
     * Returns the schedule of a cron, fixed-delay or fixed-rate task. {@code zone} is the annotation's zone, with
     * placeholders resolved. If it is empty, the scheduler's zone is used.
     */
    public static Schedule of(Task task, String zone, ZoneId ofScheduler) {
        if (!(task instanceof CronTask cron)) {
            return of((IntervalTask) task);
        }
        return Cron.of(
                cron.getExpression(),
                StringUtils.hasText(zone)
                        ? StringUtils.parseTimeZoneString(zone).toZoneId()
                        : ofScheduler);
    }

    /** Returns the task for Spring's own timer. A cron task gets the same times as a job that the group records. */
    public static Task forTimer(Task task, String zone) {
        if (!(task instanceof CronTask cron)) {
            return task;
        }
        return new CronTask(task.getRunnable(), new CronTrigger(cron.getExpression()) {
            @Override
            public @Nullable Instant nextExecution(TriggerContext context) {
                Instant after = Stream.of(context.lastCompletion(), context.lastScheduledExecution())
                        .filter(Objects::nonNull)
                        .max(Comparator.naturalOrder())
                        .orElseGet(context.getClock()::instant);
                return of(task, zone, context.getClock().getZone()).next(after);
            }
        });
    }

    private static Schedule of(IntervalTask task) {
        Duration interval = task.getIntervalDuration().compareTo(SHORTEST) < 0 ? SHORTEST : task.getIntervalDuration();
        return task instanceof FixedDelayTask
                ? Schedule.fixedDelay(interval, task.getInitialDelayDuration())
                : Schedule.fixedRate(interval, task.getInitialDelayDuration());
    }

    /**
     * Shortens a long expression, and appends its hash. The group detects a changed schedule by its description, so a
     * change in the part that is cut off must still show.
     */
    private static String shortened(String expression) {
        return expression.length() <= MAX_EXPRESSION
                ? expression
                : expression.substring(0, MAX_EXPRESSION - 12) + "... " + Integer.toHexString(expression.hashCode());
    }
}
