package io.reactorraft.jobs;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftVersion;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.CurrentFiring;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** A process with five jobs of one cron, which share Boot's one scheduler thread. It also runs with the libraries of a release. */
@Configuration(proxyBeanMethods = false)
@Import({
    Application.class,
    Ledger.class,
    FiveJobs.Work.class,
    FiveJobs.Jobs.class,
    FiveJobs.Extra.class,
    FiveJobs.Retried.class
})
class FiveJobs {
    static final List<String> IDS = List.of("plain-1", "plain-2", "plain-mono", "named", "named-mono");
    static final long PERIOD_MILLIS = 4_000;

    /** Further jobs, each switched on by the property of its name. */
    static final String EXTRA = "extra";

    static final String RETRIED = "retried";

    /** Questions. */
    static final String LEADS = "leads";

    static final String VERSION = "version";
    static final String BUILD = "build";
    static final String MERGED = "merged";
    static final String LOST = "lost";

    private static final String CRON = "*/4 * * * * *";
    private static final Duration WORK = Duration.ofMillis(300);

    private FiveJobs() {}

    static class Work {
        private final Journal journal;
        private final int place;

        Work(@Value("${journal}") String file, @Value("${place}") int place) {
            this.journal = new Journal(Path.of(file));
            this.place = place;
        }

        void blocking() throws InterruptedException {
            Firing firing = CurrentFiring.get().orElseThrow();
            write(false, firing);
            Thread.sleep(WORK.toMillis());
            write(true, firing);
        }

        Mono<Void> reactive() {
            return CurrentFiring.mono()
                    .single()
                    .doOnNext(firing -> write(false, firing))
                    .delayElement(WORK)
                    .doOnNext(firing -> write(true, firing))
                    .then();
        }

        private void write(boolean isEnd, Firing firing) {
            journal.write(new Journal.Line(
                    isEnd, firing.job(), place, firing.scheduledTime().toEpochMilli()));
        }
    }

    static class Jobs {
        private final Work work;

        Jobs(Work work) {
            this.work = work;
        }

        @LeaderOnly(jobId = "plain-1")
        @Scheduled(cron = CRON)
        void first() throws InterruptedException {
            work.blocking();
        }

        @LeaderOnly(jobId = "plain-2")
        @Scheduled(cron = CRON)
        void second() throws InterruptedException {
            work.blocking();
        }

        @LeaderOnly(jobId = "plain-mono")
        @Scheduled(cron = CRON)
        Mono<Void> plainMono() {
            return work.reactive();
        }

        @LeaderOnly(value = "named", jobId = "named")
        @Scheduled(cron = CRON)
        void named() throws InterruptedException {
            work.blocking();
        }

        @LeaderOnly(value = "named-mono", jobId = "named-mono")
        @Scheduled(cron = CRON)
        Mono<Void> namedMono() {
            return work.reactive();
        }
    }

    @ConditionalOnProperty(EXTRA)
    static class Extra {
        private final Work work;

        Extra(Work work) {
            this.work = work;
        }

        @LeaderOnly(jobId = EXTRA)
        @Scheduled(cron = CRON)
        void extra() throws InterruptedException {
            work.blocking();
        }
    }

    @ConditionalOnProperty(RETRIED)
    static class Retried {
        private final Work work;

        Retried(Work work) {
            this.work = work;
        }

        @LeaderOnly(value = RETRIED, jobId = RETRIED, retries = 1, retryDelay = "1s")
        @Scheduled(cron = CRON)
        void retried() throws InterruptedException {
            if (CurrentFiring.get().orElseThrow().attempt() == 1) {
                throw new IllegalStateException("each first attempt fails");
            }
            work.blocking();
        }
    }

    public static void main(String[] arguments) {
        ApplicationContext context = SpringApplication.run(FiveJobs.class, arguments);
        Application.answer(context, question -> answer(context, question).toString());
    }

    private static Object answer(ApplicationContext context, String question) {
        String[] words = question.split(" ", 2);
        return switch (words[0]) {
            case Ledger.BEGIN -> context.getBean(Ledger.class).begin();
            case Ledger.LACKS -> context.getBean(Ledger.class).lacks(words[1]);
            case BUILD -> RaftVersion.text();
            case LEADS -> context.getBean(RaftLeadership.class).current().leading();
            case VERSION ->
                context.getBean(RaftNode.class).status().parts().get(0).version();
            case MERGED -> counts(context).mapToLong(JobStatus.Counts::merged).sum();
            case LOST ->
                counts(context)
                        .mapToLong(each ->
                                each.failed() + each.brokenOff() + each.missed() + each.unknown() + each.skipped())
                        .sum();
            default -> throw new IllegalArgumentException(question);
        };
    }

    private static Stream<JobStatus.Counts> counts(ApplicationContext context) {
        return Application.insist(Application.admin(context).jobs()).items().stream()
                .filter(job -> IDS.contains(job.id()))
                .map(JobStatus::counts);
    }
}
