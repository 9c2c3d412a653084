package io.reactorraft.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.reactorraft.server.text.Durations;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {

    @ParameterizedTest
    @CsvSource({
        "1ms,PT0.001S",
        "1500ms,PT1.5S",
        "1s,PT1S",
        "2m,PT2M",
        "24h,PT24H",
        "1m30s,PT1M30S",
        "1h 30m,PT1H30M",
        "500 ms,PT0.5S",
        "1.5s,PT1.5S",
        "2 m,PT2M",
        "500MS,PT0.5S",
        "1d,PT24H",
        "PT1S,PT1S",
        "pt1m30s,PT1M30S",
        "'10s\r',PT10S"
    })
    void areANumberAndAUnit(String text, Duration expected) {
        assertThat(Durations.parse(text)).isEqualTo(expected);
        assertThat(Durations.parseOrZero(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "0s", "0 ms", "0.0h", "PT0S", "'0s'\r"})
    void aWaitMayBeZero(String text) {
        assertThat(Durations.parseOrZero(text)).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "s",
                "1",
                "1,5s",
                "-1s",
                "PT",
                "P1Y",
                "-PT1S",
                "2d",
                "0ms",
                "1.5ms",
                "25h",
                "9999999999s",
                "1s1m",
                "1s1s",
                "1m30",
                "1x",
                "2 months",
                "999999999h"
            })
    void anInvalidDurationIsRefusedAndQuoted(String text) {
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> Durations.parse(text))
                .withMessageContaining("'" + text + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"6M", "1.5 M", "1H6M", "6M30s", "'6M'\r"})
    void aCapitalMIsRefusedBecauseItMayMeanMonths(String text) {
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> Durations.parseTimeToLive(text))
                .withMessageContaining("minutes or months");
    }

    @Test
    void areShownAsTheyWouldBeWritten() {
        assertThat(Durations.text(Duration.ofMillis(100))).isEqualTo("100ms");
        assertThat(Durations.text(Duration.ofSeconds(61))).isEqualTo("61s");
    }
}
