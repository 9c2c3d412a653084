package io.reactorraft.spring.boot.internal.schedules;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

class TaskSchedulesTest {
    private static final String BERLIN = "Europe/Berlin";

    private static Schedule cron(String expression) {
        return TaskSchedules.of(
                new CronTask(() -> {}, new CronTrigger(expression, ZoneId.of(BERLIN))), BERLIN, ZoneOffset.UTC);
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 0 3 * * *      | Europe/Helsinki     | 2027-03-28 | 04:00+03:00
            0 0 3 * * *      | Europe/Helsinki     | 2027-10-31 | 03:00+03:00
            0 30 2 * * *     | Europe/Berlin       | 2027-03-28 | 03:00+02:00
            0 30 1 * * *     | America/New_York    | 2027-11-07 | 01:30-04:00
            0 0,30 2,3 * * * | Europe/Berlin       | 2027-03-28 | 03:00+02:00 03:30+02:00
            0 0,30 2,3 * * * | Europe/Berlin       | 2027-10-31 | 02:00+02:00 02:30+02:00 03:00+01:00 03:30+01:00
            @daily           | America/Havana      | 2027-03-14 | 01:00-04:00
            0 15 2 * * *     | Australia/Lord_Howe | 2027-10-03 | 02:30+11:00
            """)
    void aFixedLocalTimeFiresOnceWhenTheClocksChange(String cron, ZoneId zone, LocalDate day, String times) {
        assertThat(firings(cron, zone, day)
                        .map(time -> time.toOffsetDateTime().toOffsetTime().toString()))
                .containsExactly(times.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"2027-03-28, 23", "2027-10-31, 25"})
    void anHourlyJobKeepsItsIntervalWhenTheClocksChange(LocalDate day, int hours) {
        for (String cron : List.of("0 10 * * * *", "0 10 0-23 * * *", "@hourly")) {
            assertThat(firings(cron, ZoneId.of("Europe/Berlin"), day)).as(cron).hasSize(hours);
        }
    }

    @Test
    void anOwnerThatComesInTheRepeatedHourDoesNotFireAgain() {
        Schedule nightly = TaskSchedules.cron("0 30 2 * * *", ZoneId.of("Europe/Berlin"));

        assertThat(nightly.next(Instant.parse("2027-10-31T02:10:00+01:00"))).isEqualTo("2027-11-01T01:30:00Z");
    }

    @Test
    void aJobThatIsNotRecordedGetsTheSameTimes() {
        Instant fired = Instant.parse("2027-10-31T02:30:00+02:00");
        CronTask timer = (CronTask) TaskSchedules.forTimer(new CronTask(() -> {}, "0 30 2 * * *"), BERLIN);

        assertThat(timer.getTrigger().nextExecution(new SimpleTriggerContext(fired, fired, fired.plusSeconds(1))))
                .isEqualTo("2027-11-01T01:30:00Z");
    }

    private static Stream<ZonedDateTime> firings(String cron, ZoneId zone, LocalDate day) {
        Schedule schedule = TaskSchedules.cron(cron, zone);
        return Stream.iterate(
                        day.minusDays(1).atStartOfDay(zone).toInstant(), time -> requireNonNull(schedule.next(time)))
                .map(time -> time.atZone(zone))
                .takeWhile(time -> !time.toLocalDate().isAfter(day))
                .filter(time -> time.toLocalDate().equals(day));
    }
}
