package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Schedule;
import java.time.Duration;
import java.time.ZoneId;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.util.StringUtils;

/** The schedules of tasks that Spring has read from {@code @Scheduled}. Spring's own trigger gives the times of a cron expression. */
final class TaskSchedules {
    /** Leaves room for the zone in a description of 256 characters. */
    private static final int MAX_EXPRESSION = 200;

    /** The group counts in milliseconds, and Spring in nanoseconds. */
    private static final Duration SHORTEST = Duration.ofMillis(1);

    private TaskSchedules() {}

    /** @param zone as in the annotation, resolved; empty: that of this process */
    static Schedule of(CronTask task, String zone) {
        ZoneId zoneId = StringUtils.hasText(zone)
                ? StringUtils.parseTimeZoneString(zone).toZoneId()
                : ZoneId.systemDefault();
        Trigger trigger = task.getTrigger();
        return Schedule.of(
                "cron " + shortened(task.getExpression().strip()) + " in " + zoneId,
                after -> trigger.nextExecution(new SimpleTriggerContext(after, after, after)));
    }

    static Schedule of(IntervalTask task) {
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
