package io.reactorraft.spring.starter;

import io.reactorraft.Applied;
import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.JsonCodecs;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.LeadershipGranted;
import io.reactorraft.spring.LeadershipRevoked;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.http.MediaType;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** An ordinary application with a controller, a scheduled job and listeners. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableScheduling
class SumApplication {

    @Bean
    Sum sum(JsonCodecs json) {
        return new Sum(json);
    }

    @Bean
    Job job() {
        return new Job();
    }

    /** Runs on the leader, and remembers what it was told. */
    static class Job {
        private final List<Object> events = new CopyOnWriteArrayList<>();
        private final AtomicInteger runs = new AtomicInteger();
        private final AtomicInteger invoices = new AtomicInteger();

        List<Object> events() {
            return events;
        }

        int runs() {
            return runs.get();
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 20)
        void run() {
            runs.incrementAndGet();
        }

        int invoices() {
            return invoices.get();
        }

        @LeaderOnly("invoices")
        @Scheduled(fixedDelay = 20)
        Mono<Integer> send() {
            return Mono.fromSupplier(invoices::incrementAndGet);
        }

        @EventListener({LeadershipGranted.class, LeadershipRevoked.class})
        void changed(Object event) {
            events.add(event);
        }
    }

    @RestController
    record Controller(RaftNode<Sum.Add, Long> node, Sum sum) {

        @PostMapping("/sum/{number}")
        Mono<Long> add(@PathVariable("number") long number) {
            return node.propose(new Sum.Add(List.of(number))).map(Applied::result);
        }

        @GetMapping("/sum")
        Mono<Long> get() {
            return node.read(sum::value);
        }

        @GetMapping(path = "/leadership", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
        Flux<Leadership> leadership() {
            return node.leadership();
        }
    }
}
