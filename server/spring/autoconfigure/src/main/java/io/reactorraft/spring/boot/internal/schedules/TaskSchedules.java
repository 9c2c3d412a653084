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

/** The schedules of tasks that Spring has read from {@code @Scheduled}. Spring's own trigger gives the times of a cron expression. */
public final class TaskSchedules {
    /** Leaves room for the zone in a description of 256 characters. */
    private static final int MAX_EXPRESSION = 200;

    /** The group counts in milliseconds, and Spring in nanoseconds. */
    private static final Duration SHORTEST = Duration.ofMillis(1);

    private TaskSchedules() {}

    /** The trigger has its zone, or takes that of the clock. */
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

    /** The zone is that of the annotation, resolved. If it is empty, the zone of the scheduler counts. */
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

    /** The group notices a changed schedule by its description, so the hash stands for what is cut off. */
    private static String shortened(String expression) {
        return expression.length() <= MAX_EXPRESSION
                ? expression
                : expression.substring(0, MAX_EXPRESSION - 12) + "... " + Integer.toHexString(expression.hashCode());
    }
}
