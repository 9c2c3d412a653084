package io.reactorraft.examples.accounts;

import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** Moves money between accounts. Start it three times, with {@code --reactor-raft.id=n1}, {@code n2} and {@code n3}. */
@RestController
@SpringBootApplication(proxyBeanMethods = false)
public record AccountsApplication(RaftNode<Transfer, Long> node, Accounts accounts) {

    /** The starter replicates this bean. The node opens it, commits it and closes it. */
    @Bean
    static Accounts stateMachine() {
        return new Accounts();
    }

    @PostMapping("/transfers")
    Mono<Long> transfer(@RequestBody Transfer transfer) {
        return node.propose(transfer).mapNotNull(Applied::result);
    }

    @GetMapping("/transfers")
    Mono<List<Transfer>> transfers(@RequestParam(name = "after", defaultValue = "0") long after) {
        return node.read(() -> accounts.transfersAfter(after));
    }

    @GetMapping("/accounts/{name}")
    Mono<Long> balance(@PathVariable("name") String name) {
        return node.read(() -> accounts.balance(name));
    }

    /** After 504 the money may have moved. After the others it has not. */
    @ExceptionHandler
    ResponseEntity<String> failed(RaftException e) {
        int status = e instanceof RaftException.Rejected ? 422 : e instanceof RaftException.OutcomeUnknown ? 504 : 503;
        return ResponseEntity.status(status).body(String.valueOf(e.getMessage()));
    }

    public static void main(String[] args) {
        SpringApplication.run(AccountsApplication.class, args);
    }
}
