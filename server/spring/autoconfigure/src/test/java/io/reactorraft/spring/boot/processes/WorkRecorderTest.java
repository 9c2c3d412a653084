package io.reactorraft.spring.boot.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The recorder of {@link PlannedRestartsTest} sees what it is there to see. */
class WorkRecorderTest {
    private static final List<String> JOB = List.of("job");

    @Test
    void runsInTurnHaveAGapAndRunsSideBySideOverlap() throws IOException {
        try (WorkRecorder recorder = new WorkRecorder()) {
            WorkRecorder.Run.begin(recorder.port(), "job", "n1").end();
            WorkRecorder.Run second = WorkRecorder.Run.begin(recorder.port(), "job", "n2");
            assertThat(recorder.overlaps(JOB)).isEmpty();
            assertThat(recorder.takeLongestGaps(JOB).get("job")).isGreaterThan(Duration.ZERO);

            WorkRecorder.Run.begin(recorder.port(), "job", "n3").end();
            second.end();
            assertThat(recorder.overlaps(JOB)).containsExactly("job: n3 began beside [n2]");
        }
    }
}
