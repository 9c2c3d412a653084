package io.reactorraft.spring.boot.internal.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;

/** Times the application's waits for locks. Names of locks have no bound, so they are no tag. Thread-safe. */
public final class LockMeters {
    private final Timer granted;
    private final Timer notGranted;

    public LockMeters(MeterRegistry registry) {
        granted = timer(registry, "granted");
        notGranted = timer(registry, "not_granted");
    }

    public void waited(Duration time, boolean isGranted) {
        (isGranted ? granted : notGranted).record(time);
    }

    private static Timer timer(MeterRegistry registry, String result) {
        return Timer.builder("raft.lock.waits")
                .description("Time that the application waits for a lock, with the result granted or not_granted")
                .tag("result", result)
                .register(registry);
    }
}
