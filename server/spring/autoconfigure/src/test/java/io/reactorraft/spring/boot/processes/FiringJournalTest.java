package io.reactorraft.spring.boot.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The judge of {@link CronCampaignTest} notices what the campaign looks for. */
class FiringJournalTest {

    /** Each line is a kind and a second. */
    private static Map<String, Integer> judge(String lines) {
        return FiringJournal.judge(
                Stream.of(lines.split(", "))
                        .map(line -> line.split(" ", -1))
                        .map(parts -> {
                            long time = Long.parseLong(parts[1]) * 1_000;
                            return new FiringJournal.Line(parts[0], "job", "n1", time, time, time);
                        })
                        .toList(),
                "job");
    }

    @Test
    void everyFiringHasAFate() {
        assertThat(judge("begin 2, BROKEN_OFF 2, MERGED 4, begin 6, end 2, end 6"))
                .isEqualTo(Map.of("BROKEN_OFF", 1, "MERGED", 1, "RAN", 1));
    }

    @Test
    void aRepeatAGapAndAnOverlapAreFaults() {
        assertThatThrownBy(() -> judge("begin 2, end 2, begin 2, end 2")).hasMessageContaining("no firing twice");
        assertThatThrownBy(() -> judge("begin 2, end 2, begin 6, end 6")).hasMessageContaining("firing at 4000");
        assertThatThrownBy(() -> judge("begin 2, begin 4, end 2, end 4"))
                .hasMessageContaining("before the next begins");
    }
}
