package io.reactorraft.json.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonValue;
import io.reactorraft.Codec;
import io.reactorraft.json.JsonMigration;
import java.nio.ByteBuffer;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/** A property that was a number has become a time or an enum. */
@Tag("slow")
class NumberGuardTest {
    private static final Instant NEW_YEAR = Instant.parse("2027-01-01T00:00:00Z");

    private final Codecs json = new Codecs();

    record Before(long expires) {}

    record After(Instant expires) {}

    record Migrated(Instant expires) {
        @JsonMigration
        static void migrate(Map<String, Object> json) {
            if (json.get("expires") instanceof Number millis) {
                json.put("expires", Instant.ofEpochMilli(millis.longValue()).toString());
            }
        }
    }

    @Test
    void millisecondsNeedAMigration() {
        ByteBuffer stored = json.strict(Before.class).encodeCommand(new Before(NEW_YEAR.toEpochMilli()));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.strict(After.class).decode(stored.duplicate()))
                .withMessageContainingAll("expires", "@JsonMigration");
        assertThat(json.strict(Migrated.class).decode(stored).expires()).isEqualTo(NEW_YEAR);
    }

    record All(
            Instant instant,
            OffsetDateTime offset,
            ZonedDateTime zoned,
            LocalDateTime local,
            LocalDate day,
            LocalTime time,
            YearMonth month,
            Duration duration,
            Period period,

            DayOfWeek constant,
            Optional<Instant> maybe,

            @JsonFormat(pattern = "yyyy-MM-dd HH:mm:ss.SSSSSSSSSXXX", timezone = "UTC")
            Instant patterned,

            List<Duration> list,
            EnumSet<DayOfWeek> set) {}

    @Test
    void noTimeAndNoEnumIsGuessedFromANumber() {
        Codec<All> codec = json.of(All.class);
        Map<String, String> containers = Map.of("list", "[%s]", "set", "[%s]");
        for (var property : All.class.getRecordComponents()) {
            for (String number : List.of("3", "'3'", "3.5")) {
                String value = containers.getOrDefault(property.getName(), "%s").replace("%s", number);
                for (String mark : List.of("", " \n")) {
                    String stored = "{'" + property.getName() + "':" + value + "}" + mark;
                    assertThatIllegalArgumentException()
                            .as(stored)
                            .isThrownBy(() -> codec.decode(bytes(stored)))
                            .withMessageContaining(property.getName());
                    assertThatIllegalArgumentException().as(stored).isThrownBy(() -> codec.decodeResult(bytes(stored)));
                }
            }
        }
    }

    enum Level {
        LOW;

        @JsonValue
        int code() {
            return 7;
        }
    }

    record Numbers(
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant instant,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) DayOfWeek day,
            @JsonFormat(pattern = "yyyyMMdd") LocalDate digits,
            Level level) {}

    @Test
    void aPropertyThatIsWrittenAsANumberIsReadAsOne() {
        Numbers numbers = new Numbers(NEW_YEAR, DayOfWeek.FRIDAY, LocalDate.of(2027, 1, 1), Level.LOW);
        Codec<Numbers> codec = json.strict(Numbers.class);
        assertThat(codec.decode(codec.encodeCommand(numbers))).isEqualTo(numbers);

        Codec<After> own = StoredFormat.of(JsonMapper.builder()
                        .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                        .disable(DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
                        .disable(DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
                        .build())
                .codec(After.class, JsonCodec.Use.STRICT);
        assertThat(own.decode(bytes("{'expires':1798761600000}")).expires()).isEqualTo(NEW_YEAR);
    }

    record Formatted(
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant expires) {}

    @Test
    void anIntegerIsRefusedWhereSecondsAreWrittenWithAFraction() {
        Codec<After> timestamps = StoredFormat.of(JsonMapper.builder()
                        .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                        .build())
                .codec(After.class, JsonCodec.Use.STRICT);
        for (Codec<?> codec : List.of(timestamps, json.strict(Formatted.class))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.decode(bytes("{'expires':1798761600000}")))
                    .withMessageContainingAll("expires", "@JsonMigration");
        }
        for (Instant each : List.of(NEW_YEAR, Instant.EPOCH, Instant.EPOCH.plusNanos(1))) {
            assertThat(timestamps
                            .decode(timestamps.encodeCommand(new After(each)))
                            .expires())
                    .isEqualTo(each);
        }
    }

    record Dates(Date date, Timestamp timestamp, Calendar calendar, Map<Date, String> keys) {}

    @Test
    @SuppressWarnings("JavaUtilDate")
    void aDateIsReadFromMilliseconds() {
        Dates dates = json.of(Dates.class).decode(bytes("{'date':3,'timestamp':3,'calendar':3,'keys':{'3':'a'}}"));

        assertThat(List.of(dates.date(), dates.timestamp(), dates.calendar().getTime()))
                .allMatch(date -> date.getTime() == 3);
        assertThat(dates.keys()).containsOnlyKeys(new Date(3));
    }

    @JsonDeserialize(builder = Built.Builder.class)
    static final class Built {
        @JsonFormat(shape = JsonFormat.Shape.NUMBER)
        private final DayOfWeek day;

        Built(DayOfWeek day) {
            this.day = day;
        }

        public DayOfWeek getDay() {
            return day;
        }

        static final class Builder {
            private DayOfWeek day = DayOfWeek.MONDAY;

            public Builder withDay(DayOfWeek day) {
                this.day = day;
                return this;
            }

            public Built build() {
                return new Built(day);
            }
        }
    }

    @Test
    void aBuilderReadsTheNumberThatItsValueWrites() {
        assertThat(json.strict(Built.class).decode(bytes("{'day':4}")).getDay()).isEqualTo(DayOfWeek.FRIDAY);
    }

    record Former(Instant at, Duration lasts, Year year, Month month) {}

    @Test
    void theNumbersThatTheMappersOfSpringBootWroteAreRead() {
        assertThat(json.of(Former.class).decode(bytes("{'at':1798761600.000000000,'lasts':0.0,'year':2027,'month':1}")))
                .isEqualTo(new Former(NEW_YEAR, Duration.ZERO, Year.of(2027), Month.JANUARY));
    }

    private static ByteBuffer bytes(String json) {
        return UTF_8.encode(json.replace('\'', '"'));
    }
}
