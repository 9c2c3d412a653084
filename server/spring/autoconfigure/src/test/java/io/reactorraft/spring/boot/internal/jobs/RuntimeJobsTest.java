package io.reactorraft.spring.boot.internal.jobs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.coordination.Coordination;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class RuntimeJobsTest {
    private static RuntimeJobs with(@Nullable Coordination group) {
        return new RuntimeJobs(new RunningJobs(group, List.of()), null, Mono.empty(), 1, () -> false);
    }

    @Test
    @Tag("slow")
    void anInstanceTakesAsManyJobsAsAGroupRemembers() {
        RuntimeJobs jobs = with(Mockito.mock(
                Coordination.class, Mockito.withSettings().stubOnly().defaultAnswer(call -> Flux.never())));
        IntStream.range(0, RuntimeJobs.MAX_JOBS).forEach(i -> jobs.schedule("t" + i, Duration.ofDays(1), () -> {}));
        jobs.schedule("t0", Duration.ofDays(2), () -> {});
        assertThatThrownBy(() -> jobs.schedule("more", Duration.ofDays(1), () -> {}))
                .hasMessageContaining("10000 jobs");
    }

    @Test
    void withoutACoordinationTheRefusalNamesTheAutoConfiguration() {
        assertThatThrownBy(() -> with(null).schedule("a", "@daily", () -> {}))
                .hasMessageContaining("RaftCoordinationAutoConfiguration");
    }
}
