package io.reactorraft.coordination;

import java.time.Duration;

/** Opens the hidden wiring of the API's package to the tests of other packages. */
final class Wiring {
    private Wiring() {}

    static Coordination start(Group group, Workers workers, Duration sessionTime) {
        return new LocalCoordination(group, workers, sessionTime).start();
    }

    static JobSpec specOf(Job job) {
        return LocalCoordination.specOf(job);
    }
}
