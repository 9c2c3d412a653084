package io.reactorraft.spring.boot.internal.schedules;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

class TaskSchedulesTest {
    private static final String BERLIN = "Europe/Berlin";

    private static Schedule cron(String expression) {
        return TaskSchedules.of(
                new CronTask(() -> {}, new CronTrigger(expression, ZoneId.of(BERLIN))), BERLIN, ZoneOffset.UTC);
    }

    private static Stream<String> firings(String expression, String after) {
        return Stream.iterate(Instant.parse(after), cron(expression)::next)
                .skip(1)
                .limit(3)
                .map(Instant::toString);
    }

    @Test
    void threeOClockFiresOnceOnBothNightsOfAChange() {
        assertThat(firings("0 0 3 * * *", "2026-03-28T00:00:00Z"))
                .containsExactly("2026-03-28T02:00:00Z", "2026-03-29T01:00:00Z", "2026-03-30T01:00:00Z");
        assertThat(firings("0 0 3 * * *", "2026-10-24T00:00:00Z"))
                .containsExactly("2026-10-24T01:00:00Z", "2026-10-25T02:00:00Z", "2026-10-26T02:00:00Z");
    }

    /** As the page says of Spring's cron. */
    @Test
    void aTimeThatTheChangeLeavesOutDoesNotFireAndOneThatItRepeatsFiresTwice() {
        assertThat(firings("0 30 2 * * *", "2026-03-28T00:00:00Z"))
                .containsExactly("2026-03-28T01:30:00Z", "2026-03-30T00:30:00Z", "2026-03-31T00:30:00Z");
        assertThat(firings("0 30 2 * * *", "2026-10-25T00:00:00Z"))
                .containsExactly("2026-10-25T00:30:00Z", "2026-10-25T01:30:00Z", "2026-10-26T01:30:00Z");
    }

    @Test
    void longExpressionsFitAndStayApart() {
        String list = "1,".repeat(200);
        Schedule one = cron(list + "2 * * * * *");
        assertThat(Job.of("long", one).schedule().description())
                .isNotEqualTo(cron(list + "3 * * * * *").description());
    }

    @Test
    void aTriggerWithoutAZoneTakesThatOfTheScheduler() {
        CronTrigger trigger = new CronTrigger("0 0 3 * * *");
        ZoneId tokyo = ZoneId.of("Asia/Tokyo");
        assertThat(TaskSchedules.of(new CronTask(() -> {}, trigger), "", tokyo).next(Instant.EPOCH))
                .isEqualTo(trigger.nextExecution(new SimpleTriggerContext(Clock.fixed(Instant.EPOCH, tokyo))));
    }
}
