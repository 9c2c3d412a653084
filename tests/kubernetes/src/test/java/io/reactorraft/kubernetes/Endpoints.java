package io.reactorraft.kubernetes;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The addresses of a service, as DNS or a proxy has them: some time after the controllers. */
final class Endpoints {
    private final ConcurrentNavigableMap<Long, Set<String>> history = new ConcurrentSkipListMap<>();
    private final Duration lag;

    Endpoints(ControlPlane plane, String service, Duration lag) {
        this.lag = lag;
        Shell.repeat(service, Shell.POLL.multipliedBy(2), () -> {
            Set<String> now = plane.endpoints(service);
            if (history.isEmpty() || !history.lastEntry().getValue().equals(now)) {
                history.put(System.nanoTime(), now);
            }
        });
    }

    Set<String> addresses() {
        Map.Entry<Long, Set<String>> then = history.floorEntry(System.nanoTime() - lag.toNanos());
        return then == null ? Set.of() : then.getValue();
    }
}
