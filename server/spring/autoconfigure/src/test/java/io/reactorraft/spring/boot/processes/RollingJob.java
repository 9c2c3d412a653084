package io.reactorraft.spring.boot.processes;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A process of {@link RollingRestartTest}: its job takes five seconds, and begins again at once. */
@Configuration
@EnableScheduling
@ImportAutoConfiguration({RaftAutoConfiguration.class, TaskSchedulingAutoConfiguration.class})
public class RollingJob {
    static final long MILLIS = 5000;

    private final RaftNode<?, ?> node;
    private final Path journal;

    RollingJob(RaftNode<?, ?> node, @Value("${journal}") Path journal) {
        this.node = node;
        this.journal = journal;
    }

    @LeaderOnly
    @Scheduled(fixedDelay = 100)
    void run() throws Exception {
        write("begin");
        Thread.sleep(MILLIS);
        write("end");
    }

    @EventListener
    void ready(ApplicationReadyEvent event) throws IOException {
        node.ready().block();
        write("up");
    }

    private void write(String what) throws IOException {
        String line = what + " " + node.id() + " " + System.currentTimeMillis() + "\n";
        Files.writeString(journal, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    public static void main(String[] arguments) {
        SpringApplication.run(RollingJob.class, arguments);
    }
}
