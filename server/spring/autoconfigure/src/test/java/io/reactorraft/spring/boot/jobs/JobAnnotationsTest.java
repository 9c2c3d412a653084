package io.reactorraft.spring.boot.jobs;

import static io.reactorraft.spring.boot.jobs.Pods.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.coordination.Firing;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.CurrentFiring;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.jobs.Pods.Pod;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** What the annotations, the scheduler and Spring's handle of a task say holds for a remembered job, too. */
class JobAnnotationsTest {
    @RegisterExtension
    final Pods pods = new Pods();

    private final List<String> calls = new CopyOnWriteArrayList<>();

    class Invoices {
        @LeaderOnly
        @Scheduled(cron = "0 0 3 * * *")
        void send() {
            calls.add(CurrentFiring.get()
                    .map(firing -> firing.scheduledTime().toString())
                    .orElse("direct"));
        }

        @LeaderOnly
        @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
        Mono<Firing> mono() {
            return Mono.just(CurrentFiring.get().orElseThrow())
                    .publishOn(Schedulers.parallel())
                    .then(CurrentFiring.mono());
        }
    }

    @Test
    void aCronWithoutAZoneGetsTheClockOfItsScheduler() {
        ThreadPoolTaskScheduler tokyo = new ThreadPoolTaskScheduler();
        tokyo.setClock(Clock.system(ZoneId.of("Asia/Tokyo")));
        Pod pod = pods.start(Pods.ALONE, new Invoices(), tokyo);
        assertThat(pod.job("invoices.send", job -> true).schedule()).endsWith("Asia/Tokyo");
        assertThat(pod.job("invoices.mono", job -> true).nextFiring())
                .asString()
                .endsWith("T03:00:00Z");
    }

    @Test
    void aTestFiresAJobWithAFiringOfItsChoice() {
        Pod pod = pods.start(Pods.ALONE, new Invoices(), "scheduling=false");
        await("leads", pod::leads);
        Invoices invoices = pod.bean(Invoices.class);
        Firing firing = Firing.of("invoices.send", Instant.parse("2026-01-31T03:00:00Z"));
        CurrentFiring.runWith(firing, invoices::send);
        invoices.send();
        assertThat(calls).containsExactly("2026-01-31T03:00:00Z", "direct");
        for (Invoices each : List.of(invoices, new Invoices())) {
            StepVerifier.create(CurrentFiring.subscribeWith(firing, each::mono))
                    .expectNext(firing)
                    .expectComplete()
                    .verify(Soon.LIMIT);
        }
    }

    static class Often {
        @LeaderOnly
        @Scheduled(fixedDelay = 10)
        void run() {}
    }

    @Test
    @Tag("slow")
    void aCancelledTaskEndsItsJobOnThisInstance() {
        Pod pod = pods.start(Pods.ALONE, new Often());
        pod.job("often.run", job -> job.lastRun() != null);
        pod.bean(ScheduledTaskHolder.class).getScheduledTasks().forEach(ScheduledTask::cancel);
        await(
                "the end of the job",
                () -> pod.bean(MeterRegistry.class).find("raft.job.overdue").gauge() == null);
        pod.job("often.run", job -> Instant.now().minusMillis(300).isAfter(job.nextFiring()));
    }

    static class InVain {
        @LeaderOnly(repeats = 1)
        void unscheduled() {}

        @LeaderOnly(timeout = "1m", remember = false)
        @Scheduled(cron = "@daily")
        void forgotten() {}
    }

    @Test
    void optionsWithoutAnEffectAreNamedWithTheReason() {
        pods.start(Pods.ALONE, new InVain());
        assertThat(pods.warnings())
                .anyMatch(each -> each.endsWith("unscheduled(), since the method has no @Scheduled"))
                .anyMatch(each -> each.endsWith("forgotten(), since remember is false"));
    }

    @LeaderOnly(jobId = "same")
    static class SameId {
        @Scheduled(cron = "@daily")
        void one() {}

        @Scheduled(cron = "@daily")
        void two() {}
    }

    static class Times {
        @LeaderOnly(maxLateness = "${late:}", timeout = "${limit:}", retryDelay = "${pause:}")
        @Scheduled(cron = "@daily")
        void run() {}
    }

    static class ManyRepeats {
        @LeaderOnly(repeats = 11)
        @Scheduled(cron = "@daily")
        void run() {}
    }

    @Test
    @Tag("slow")
    void anInvalidJobOptionOrPropertyFailsTheStartWithItsReason() {
        refused("its job has the id 'same'", new SameId());
        refused("0 to 10 times", new ManyRepeats());
        refused("maxLateness is '30', which is no duration with a unit", new Times(), "late=30");
        refused("retryDelay is '5min', which is no duration", new Times(), "pause=5min");
        refused("more than zero", new Times(), "limit=0s");
        refused("threads must be at least 1", "reactor-raft.jobs.threads=0");
        refused("ready-timeout is 600 ms", "reactor-raft.jobs.ready-timeout=600");
    }

    private void refused(String reason, Object... parts) {
        assertThatThrownBy(() -> pods.start(parts)).hasStackTraceContaining(reason);
    }
}
