package io.reactorraft.examples.leadership;

import io.reactorraft.Applied;
import io.reactorraft.RaftNode;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** The routes that need a node, which a client of servers lacks. Every member answers every request. */
@Profile("!client")
@RestController
class MemberController {
    private final RaftNode<Long, Long> node;
    private final Counter counter;
    private final LeaderJob job;

    MemberController(RaftNode<Long, Long> node, Counter counter, LeaderJob job) {
        this.node = node;
        this.counter = counter;
        this.job = job;
    }

    /** Answers with term, index and result once a majority has the command on disk and it is applied. */
    @PostMapping("/counter/{amount}")
    Mono<Applied<Long>> add(@PathVariable("amount") long amount) {
        return node.propose(amount);
    }

    /** Sees every addition that was answered before, on whichever instance. */
    @GetMapping("/counter")
    Mono<Long> value() {
        return node.read(counter::value);
    }

    @GetMapping("/job")
    LeaderJob.Progress job() {
        return job.progress();
    }
}
