package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.LeaderOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Lines of the page about Spring Boot, with a failure in the middle. */
class SpringBootPageTest {
    private static final Path PAGE = Path.of("../../docs/embedding/spring-boot.md");

    @TempDir
    Path directory;

    /** The jobs of the page, with a shorter delay. The first run of each fails. */
    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Invoices {
        static final AtomicInteger RUNS = new AtomicInteger();
        static final AtomicInteger NAMED_RUNS = new AtomicInteger();

        @LeaderOnly
        @Scheduled(fixedDelay = 20)
        void send() {
            failAtFirst(RUNS);
        }

        @LeaderOnly("invoices")
        @Scheduled(fixedDelay = 20)
        Mono<Void> sendNamed() {
            return Mono.fromRunnable(() -> failAtFirst(NAMED_RUNS));
        }

        private static void failAtFirst(AtomicInteger runs) {
            if (runs.incrementAndGet() == 1) {
                throw new IllegalStateException("on purpose");
            }
        }
    }

    @Test
    void aJobRunsAgainAfterAFailure() {
        TestMember.application()
                .withUserConfiguration(Invoices.class)
                .run(context ->
                        Soon.until("both run again", () -> Invoices.RUNS.get() > 1 && Invoices.NAMED_RUNS.get() > 1));
    }

    /** Otherwise the files of an older version would start. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void nothingStartsAfterAStepOfTheArchiveHasFailed() throws Exception {
        assertThat(stepsIfThisFails("nothing")).hasSize(3);
        assertThat(stepsIfThisFails("-XX:ArchiveClassesAtExit")).hasSize(2);
        assertThat(stepsIfThisFails("-Djarmode")).hasSize(1);
    }

    private List<String> stepsIfThisFails(String option) throws IOException, InterruptedException {
        String page = Files.readString(PAGE);
        int begin = page.indexOf("java -Djarmode");
        String java = "java() { echo \"$1\"; [ \"${1%%=*}\" != " + option + " ]; }\n";
        Path steps = directory.resolve("steps");
        new ProcessBuilder("sh", "-c", java + page.substring(begin, page.indexOf("```", begin)))
                .redirectOutput(steps.toFile())
                .start()
                .waitFor();
        return Files.readAllLines(steps);
    }
}
