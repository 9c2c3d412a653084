package io.reactorraft.examples.leadership;

import io.reactorraft.spring.boot.RaftNodeBuilderCustomizer;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.EnableScheduling;

/** The script {@code run-three} starts this application three times, with {@code --reactor-raft.id=n1}, {@code n2} and {@code n3}. */
@EnableScheduling
@SpringBootApplication(proxyBeanMethods = false)
public class LeadershipApplication {

    public static void main(String[] args) {
        SpringApplication.run(LeadershipApplication.class, args);
    }

    @Bean
    @Profile("!client")
    RaftNodeBuilderCustomizer board() {
        return builder -> builder.part("board", new Board());
    }
}
