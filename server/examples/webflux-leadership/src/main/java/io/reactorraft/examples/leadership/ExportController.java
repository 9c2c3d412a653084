package io.reactorraft.examples.leadership;

import io.reactorraft.coordination.Coordination;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Mono;

/** Work under a lock. Every instance takes requests, and one export runs at a time. */
@RestController
record ExportController(Coordination raft) {
    private static final Logger LOG = LoggerFactory.getLogger(ExportController.class);

    /** A finished export. Each export has a higher token than the export before. */
    record Export(long fencingToken) {}

    /** Answers 503 if the lock is not acquired in time. The work has not begun then. */
    @PostMapping("/exports")
    Mono<Export> export() {
        return raft.lock("export")
                .within(Duration.ofSeconds(10))
                .hold(grant -> write(grant.fence()))
                .onErrorMap(
                        TimeoutException.class,
                        late -> new ResponseStatusException(
                                HttpStatus.SERVICE_UNAVAILABLE, "The lock was not acquired in time."));
    }

    /** A real export would hand the token to the system that it writes to, and that system would refuse a lower token. */
    private static Mono<Export> write(long fencingToken) {
        return Mono.delay(Duration.ofSeconds(1))
                .doFirst(() -> LOG.info("The export with fencing token {} begins", fencingToken))
                .doOnNext(done -> LOG.info("The export with fencing token {} ends", fencingToken))
                .thenReturn(new Export(fencingToken));
    }
}
