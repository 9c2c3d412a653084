package io.reactorraft.spring.boot.processes;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.spi.Transport;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.CurrentFiring;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftJobsAutoConfiguration;
import io.reactorraft.spring.boot.internal.jobs.JobListener;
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
import reactor.core.publisher.Mono;

/** A process of {@link CronCampaignTest}: two jobs of every two seconds, which write to a {@link FiringJournal}. */
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@ImportAutoConfiguration({
    RaftAutoConfiguration.class,
    RaftCoordinationAutoConfiguration.class,
    RaftJobsAutoConfiguration.class,
    TaskSchedulingAutoConfiguration.class
})
@Import(CronInstance.Jobs.class)
public class CronInstance {
    static final String PLAIN = "plain";
    static final String NAMED = "named";
    static final long PERIOD_MILLIS = 2_000;

    private static final String CRON = "*/2 * * * * *";
    private static final Duration WORK = Duration.ofMillis(600);

    @Bean
    Transport transport(@Value("${cut}") Path cut) {
        return CutTransport.around(new RSocketTransport(), cut);
    }

    /** Also writes what the product reports of firings that had no complete run. */
    @Bean
    static JobListener reports(@Value("${journal}") Path file, @Value("${reactor-raft.id}") String id) {
        FiringJournal journal = new FiringJournal(file);
        return new JobListener() {
            @Override
            public void started(Job job) {}

            @Override
            public void ended(Job job) {}

            @Override
            public void happened(JobEvent event) {
                journal.write(new FiringJournal.Line(
                        event.kind().name(),
                        event.job(),
                        id,
                        event.firstTime().toEpochMilli(),
                        event.scheduledTime().toEpochMilli(),
                        0));
            }
        };
    }

    static class Jobs {
        private final RaftNode<?, ?> node;
        private final FiringJournal journal;

        Jobs(RaftNode<?, ?> node, @Value("${journal}") Path file) {
            this.node = node;
            this.journal = new FiringJournal(file);
        }

        @LeaderOnly(jobId = PLAIN)
        @Scheduled(cron = CRON)
        void plain() throws InterruptedException {
            Firing firing = CurrentFiring.get().orElseThrow();
            write(FiringJournal.BEGIN, firing);
            Thread.sleep(WORK.toMillis());
            write(FiringJournal.END, firing);
        }

        @LeaderOnly(value = NAMED, jobId = NAMED)
        @Scheduled(cron = CRON)
        Mono<Firing> named() {
            return CurrentFiring.mono()
                    .doOnNext(firing -> write(FiringJournal.BEGIN, firing))
                    .delayElement(WORK)
                    .doOnNext(firing -> write(FiringJournal.END, firing));
        }

        private void write(String what, Firing firing) {
            long time = firing.scheduledTime().toEpochMilli();
            journal.write(new FiringJournal.Line(what, firing.job(), node.id(), time, time, firing.fencingToken()));
        }

        @EventListener(ApplicationReadyEvent.class)
        void up() {
            node.ready().block();
            long now = System.currentTimeMillis();
            journal.write(new FiringJournal.Line(FiringJournal.UP, "-", node.id(), now, now, 0));
        }
    }

    public static void main(String[] arguments) {
        SpringApplication.run(CronInstance.class, arguments);
    }
}
