package io.reactorraft.spring.boot.internal.jobs;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.support.GenericApplicationContext;
import reactor.test.StepVerifier;

class JobReadinessTest {
    @Test
    void aChildApplicationThatIsReadyDoesNotReleaseTheJobsOfItsParent() {
        try (GenericApplicationContext parent = new GenericApplicationContext();
                GenericApplicationContext child = new GenericApplicationContext(parent)) {
            StepVerifier.withVirtualTime(() -> {
                        JobReadiness readiness = new JobReadiness(parent, true, Duration.ofHours(1));
                        parent.addApplicationListener(readiness);
                        parent.refresh();
                        child.refresh();
                        AvailabilityChangeEvent.publish(child, ReadinessState.ACCEPTING_TRAFFIC);
                        return readiness.ready();
                    })
                    .expectSubscription()
                    .expectNoEvent(Duration.ofMinutes(1))
                    .then(() -> AvailabilityChangeEvent.publish(parent, ReadinessState.ACCEPTING_TRAFFIC))
                    .expectComplete()
                    .verify(Duration.ofMinutes(2));
        }
    }
}
