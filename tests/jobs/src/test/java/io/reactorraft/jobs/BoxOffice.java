package io.reactorraft.jobs;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import reactor.core.publisher.Mono;

/** The web API of the seat application, with the statuses that the manual suggests. */
abstract class BoxOffice<C> {
    private final RaftNode<C, Long> node;
    private final Hall<C> hall;

    BoxOffice(RaftNode<C, Long> node, Hall<C> hall) {
        this.node = node;
        this.hall = hall;
    }

    @PostMapping("/sales")
    Mono<String> sell(@RequestBody C command) {
        return node.propose(command).map(applied -> String.valueOf(applied.result()));
    }

    @GetMapping("/sales")
    Mono<String> sales() {
        return node.read(hall::sales);
    }

    @ExceptionHandler
    ResponseEntity<String> failed(RaftException e) {
        int status = e instanceof RaftException.Rejected ? 422 : e instanceof RaftException.OutcomeUnknown ? 504 : 503;
        return ResponseEntity.status(status).body(e.getClass().getSimpleName() + ": " + e.getMessage());
    }
}
