package io.reactorraft.coordination;

import io.reactorraft.coordination.internal.job.JobSpec;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;

/** Opens the hidden wiring of the API's package to the tests of other packages. */
public final class Wiring {
    private Wiring() {}

    public static Coordination start(Group group, Workers workers, Duration sessionTime) {
        return new LocalCoordination(group, workers, sessionTime).start();
    }

    public static JobSpec specOf(Job job) {
        return LocalCoordination.specOf(job);
    }
}
