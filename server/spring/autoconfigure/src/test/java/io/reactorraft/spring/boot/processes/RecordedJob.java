package io.reactorraft.spring.boot.processes;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Grant;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.spi.Transport;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A process of {@link FaultyJobTest}: its job writes to a recorder all the time. */
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@ImportAutoConfiguration({
    RaftAutoConfiguration.class,
    RaftCoordinationAutoConfiguration.class,
    TaskSchedulingAutoConfiguration.class
})
@Import(RecordedJob.Job.class)
public class RecordedJob {
    static final Duration SESSION = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final int WRITES = 20;

    @Bean
    Coordination shortSessions(RaftNode<?, ?> node) {
        return Coordination.of(node, SESSION);
    }

    @Bean
    Transport transport(@Value("${cut}") Path cut) {
        return CutTransport.around(new RSocketTransport(), cut);
    }

    static class Job {
        private final HttpClient http = HttpClient.newHttpClient();
        private final Coordination raft;
        private final RaftNode<?, ?> node;
        private final String url;

        Job(Coordination raft, RaftNode<?, ?> node, @Value("${recorder}") String recorder) {
            this.raft = raft;
            this.node = node;
            this.url = recorder + "/" + node.id() + "/";
        }

        @LeaderOnly("job")
        @Scheduled(fixedDelay = 20)
        Mono<Void> run() {
            return Mono.justOrEmpty(raft.leadership("job").grant().map(Grant::fence))
                    .flatMapMany(fence -> Flux.interval(Duration.ZERO, PAUSE)
                            .onBackpressureDrop()
                            .take(WRITES)
                            .concatMap(write -> write(fence)))
                    .then();
        }

        @EventListener
        void ready(ApplicationReadyEvent event) {
            node.ready().then(write(0)).block();
        }

        private Mono<Integer> write(long fence) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url + fence))
                    .timeout(LIMIT)
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            return Mono.fromFuture(() -> http.sendAsync(request, BodyHandlers.discarding()))
                    .map(answer -> answer.statusCode())
                    .onErrorComplete();
        }
    }

    public static void main(String[] arguments) {
        SpringApplication.run(RecordedJob.class, arguments);
    }
}
