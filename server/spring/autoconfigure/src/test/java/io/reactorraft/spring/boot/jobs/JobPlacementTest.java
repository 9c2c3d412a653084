package io.reactorraft.spring.boot.jobs;

import static io.reactorraft.spring.boot.jobs.Pods.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.CurrentFiring;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import io.reactorraft.spring.boot.jobs.Pods.Pod;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Instances of one group that differ in what they can run. */
@Tag("campaign")
class JobPlacementTest {
    @RegisterExtension
    final Pods pods = new Pods();

    private final List<String> calls = new CopyOnWriteArrayList<>();

    class Report {
        @LeaderOnly
        @Scheduled(fixedDelay = 200)
        void send() {
            calls.add("report");
        }
    }

    class Mail {
        @LeaderOnly
        @Scheduled(fixedDelay = 200)
        void send() {
            calls.add("mail");
        }
    }

    @Test
    void theLeadershipGoesOnlyToAnInstanceThatCanRunTheDueJobAndThoseOfTheLeader() {
        Pod web = pods.start();
        Pod learner = pods.start(new Mail());
        await("the job of the second instance", () -> calls.contains("mail"));
        assertThat(web.leads()).isFalse();

        pods.start(new Report());
        await(
                "the warning",
                () -> pods.warnings().stream()
                        .anyMatch(each ->
                                each.contains("'report.send' is due") && each.contains("a leadership of its own")));
        assertThat(learner.leads()).isTrue();
        assertThat(calls).doesNotContain("report");

        Pod canary = pods.start(new Mail(), new Report());
        await("both jobs", () -> calls.contains("report"));
        assertThat(canary.leads()).isTrue();
    }

    class Named {
        @LeaderOnly("prices")
        @Scheduled(cron = "${cron:* * * * * *}")
        void run() {
            calls.add(CurrentFiring.get().isPresent() ? "firing" : "direct");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cron=-", "scheduling=false"})
    void anInstanceWhoseJobIsOffHasTheNameOnlyUntilAnotherWantsIt(String off) {
        Pod idle = pods.start(new Named(), off);
        await("a direct call", () -> {
            idle.bean(Named.class).run();
            return calls.contains("direct");
        });
        pods.start(new Named());
        await("a firing", () -> calls.contains("firing"));
    }

    static class Sibling {
        @LeaderOnly("prices")
        @Scheduled(fixedDelay = 200)
        void run() {}
    }

    @Test
    void aSharedNameGoesToTheInstanceThatHasAllItsJobs() {
        pods.start(new Sibling()).job("sibling.run", job -> job.lastRun() != null);
        pods.start(new Sibling(), new Named());
        await("a firing", () -> calls.contains("firing"));
    }

    class Loading implements ApplicationRunner {
        private final Runnable load;
        private volatile boolean isLoaded;

        Loading(Runnable load) {
            this.load = load;
        }

        @Override
        public void run(ApplicationArguments arguments) {
            load.run();
            isLoaded = true;
        }

        @LeaderOnly("a")
        @Scheduled(fixedDelay = 100)
        void a() {
            calls.add("loaded: " + isLoaded);
        }

        @LeaderOnly("b")
        @Scheduled(fixedDelay = 100)
        void b() {
            calls.add("loaded: " + isLoaded);
        }
    }

    @Test
    void aJobMovesOnlyToAnInstanceWhoseRunnersHaveEnded() {
        Pod first = pods.start(new Loading(() -> {}));
        pods.start(new Loading(() -> {
            int before = calls.size();
            await("runs on the first instance", () -> calls.size() > before + 40);
        }));
        await(
                "the spread",
                () -> first.jobs().values().stream()
                                .map(JobStatus::owner)
                                .distinct()
                                .count()
                        == 2);
        assertThat(calls).containsOnly("loaded: true");
    }

    @Test
    void aRunnerThatWaitsForAJobHoldsItUpOnlyForALimitedTime() {
        pods.start(
                Pods.ALONE,
                "reactor-raft.jobs.ready-timeout=1s",
                new Loading(() -> await("a run", () -> !calls.isEmpty())));
        assertThat(pods.warnings()).anyMatch(each -> each.contains("reactor-raft.jobs.ready-timeout"));
    }

    class Once {
        private final String name;

        Once(String name) {
            this.name = name;
        }

        @LeaderOnly
        @Scheduled(initialDelay = 1)
        void run() {
            calls.add(name);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aOneTimeTaskRunsOnceItsInstanceLeads(boolean memory) {
        Pod old = pods.start(new Once("old"), "reactor-raft.jobs.memory=" + memory);
        await("the first run", () -> !calls.isEmpty());
        pods.start(new Once("new"), "reactor-raft.jobs.memory=" + memory);
        assertThat(calls).containsExactly("old");
        old.context().close();
        await("the second run", () -> calls.size() > 1);
        assertThat(calls).containsExactly("old", "new");
    }

    class Forgotten {
        @LeaderOnly(remember = false)
        @Scheduled(fixedDelay = 100)
        void run() {
            calls.add("forgotten");
        }
    }

    @Test
    void aJobWithoutTheMemoryGetsTheLeadershipTooAndAStopWithdrawsTheOffer() {
        Pod web = pods.start();
        Pod worker = pods.start(new Forgotten());
        await("a run", () -> !calls.isEmpty());
        SharedMap<String> offers = web.bean(Coordination.class).map("reactor-raft.jobs", Codec.utf8());
        assertThat(offers.watch().blockFirst()).hasSize(1);
        worker.bean(LeaderOnlyProcessor.class).guards().close().block();
        await("no offer", () -> Map.of().equals(offers.watch().blockFirst()));
    }

    static class Seed {
        @LeaderOnly
        void fill() {}
    }

    @Test
    void aLeaderWhoseRunnersMayCallItKeepsTheLeadershipUntilItIsReady() {
        AtomicReference<CompletableFuture<Void>> handover = new AtomicReference<>();
        pods.start(Pods.ALONE, new Seed(), new ApplicationListener<ApplicationReadyEvent>() {
            @Override
            public void onApplicationEvent(ApplicationReadyEvent event) {
                handover.set(event.getApplicationContext()
                        .getBean(LeaderOnlyProcessor.class)
                        .guards()
                        .of("")
                        .between(Mono.empty())
                        .toFuture());
                assertThat(handover.get()).isNotDone();
            }
        });
        assertThat(handover.get()).succeedsWithin(Soon.LIMIT);
    }
}
