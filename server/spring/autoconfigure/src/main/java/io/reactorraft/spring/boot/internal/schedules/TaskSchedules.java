package io.reactorraft.spring.boot.internal.schedules;

import io.reactorraft.coordination.Schedule;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.util.StringUtils;

/**
 * Converts the tasks that Spring has parsed from {@code @Scheduled} into the coordination's {@link Schedule}s. Spring's
 * own trigger computes the times of a cron expression, so the expression means the same as without {@code @LeaderOnly}.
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

    /**
     * A cron schedule. A trigger without a zone of its own uses the zone of its clock, so the clock is given
     * {@code zone}.
     */
    private record Cron(CronTrigger trigger, ZoneId zone) implements Schedule {
        @Override
        public @Nullable Instant next(Instant after) {
            SimpleTriggerContext context = new SimpleTriggerContext(Clock.fixed(after, zone));
            context.update(after, after, after);
            return trigger.nextExecution(context);
        }

        @Override
        public String description() {
            return "cron " + shortened(trigger.getExpression().strip()) + " in " + zone;
        }
    }

    public static Schedule cron(String expression, ZoneId zone) {
        return new Cron(new CronTrigger(expression.strip(), zone), zone);
    }

    /**
     * Returns the schedule of a cron, fixed-delay or fixed-rate task. {@code zone} is the annotation's zone, with
     * placeholders resolved. If it is empty, the scheduler's zone is used.
     */
    public static Schedule of(Task task, String zone, ZoneId ofScheduler) {
        if (!(task instanceof CronTask cron)) {
            return of((IntervalTask) task);
        }
        CronTrigger trigger = (CronTrigger) cron.getTrigger();
        return new Cron(
                trigger,
                StringUtils.hasText(zone)
                        ? StringUtils.parseTimeZoneString(zone).toZoneId()
                        : ofScheduler);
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
