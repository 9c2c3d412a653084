package io.reactorraft.examples.leadership;

import io.reactorraft.Leadership;
import io.reactorraft.spring.RaftLeadership;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;

/** Shows which instance leads, on a member and on a client of servers. */
@RestController
record LeadershipController(RaftLeadership leadership) {

    /** Ends when the application stops. A slow client gets the latest event and skips older ones. */
    @GetMapping(path = "/leadership", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<Leadership> changes() {
        return leadership.changes();
    }
}
