package io.reactorraft.spring.boot.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.TestMember;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ConfigurableApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** When each leadership goes at a shutdown. */
class LeavingTest {
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    private final List<String> seen = new CopyOnWriteArrayList<>();

    static class Jobs {
        @LeaderOnly("report")
        void report(Runnable work) {
            work.run();
        }

        @LeaderOnly("feed")
        Flux<Object> feed(Runnable cleanUp) {
            return Flux.never().doOnCancel(cleanUp);
        }

        @LeaderOnly("tick")
        Mono<Object> tick() {
            return Mono.never();
        }

        @LeaderOnly
        void lead(Runnable work) {
            work.run();
        }
    }

    private void work() {
        begun.complete(null);
        mayEnd.join();
    }

    private void beginAside(Consumer<Runnable> job) {
        new Thread(() -> job.accept(this::work)).start();
        Mono.fromFuture(begun).block(Soon.LIMIT);
    }

    private static boolean has(Coordination raft, String name) {
        return raft.leadership(name).grant().isPresent();
    }

    private static CompletableFuture<Void> closeAside(ConfigurableApplicationContext context) {
        return CompletableFuture.runAsync(context::close, task -> new Thread(task).start());
    }

    @Test
    void eachLeadershipGoesWhenItsOwnCallsHaveEnded() {
        TestMember.application().withBean(Jobs.class).run(context -> {
            Coordination raft = context.getBean(Coordination.class);
            RaftLeadership group = context.getBean(RaftLeadership.class);
            Jobs jobs = context.getBean(Jobs.class);
            Soon.until("all leaderships are here", () -> has(raft, "report") && has(raft, "feed") && has(raft, "tick"));
            beginAside(jobs::report);
            CompletableFuture<Void> cleanedUp = new CompletableFuture<>();
            jobs.feed(cleanedUp::join).subscribe();

            CompletableFuture<Void> closed = closeAside(context);
            Soon.until("the idle leaderships have gone", () -> !has(raft, "tick") && !group.isLeader());
            assertThat(has(raft, "feed")).as("its cancel has not returned").isTrue();
            cleanedUp.complete(null);
            Soon.until("the stream's leadership has gone", () -> !has(raft, "feed"));
            assertThat(has(raft, "report")).isTrue();
            assertThat(closed).isNotDone();
            mayEnd.complete(null);
            Mono.fromFuture(closed).block(Soon.LIMIT);
        });
    }

    /** The bean stands for an executor that awaits termination. */
    @Test
    void pastTheStopTimeoutAThreadKeepsItsLeadershipAndAPublisherIsCancelled() {
        CompletableFuture<Void> awaited = new CompletableFuture<>();
        DisposableBean executor = () -> {
            awaited.complete(null);
            mayEnd.join();
        };
        TestMember.application()
                .withPropertyValues("reactor-raft.leader-only.stop-timeout=10ms")
                .withBean(Jobs.class)
                .withBean(DisposableBean.class, () -> executor)
                .run(context -> {
                    Coordination raft = context.getBean(Coordination.class);
                    RaftLeadership group = context.getBean(RaftLeadership.class);
                    Jobs jobs = context.getBean(Jobs.class);
                    Soon.until("both leaderships are here", () -> has(raft, "report") && has(raft, "tick"));
                    beginAside(work -> jobs.lead(() -> jobs.report(work)));
                    CompletableFuture<Object> tick = jobs.tick().toFuture();

                    CompletableFuture<Void> closed = closeAside(context);
                    Mono.fromFuture(awaited).block(Soon.LIMIT);
                    Soon.until("the publisher has ended", () -> tick.isDone() && !has(raft, "tick"));
                    assertThat(has(raft, "report")).isTrue();
                    assertThat(group.isLeader()).isTrue();
                    mayEnd.complete(null);
                    Mono.fromFuture(closed).block(Soon.LIMIT);
                });
    }

    /** As a virtual thread without {@code await-termination}. */
    @Test
    void theNodeWaitsForALockHolderThatSpringDoesNotWaitFor() {
        TestMember.application()
                .withPropertyValues("reactor-raft.tuning.stop-grace=60s")
                .run(context -> {
                    Coordination raft = context.getBean(Coordination.class);
                    Lock lock = raft.lock("stock").blocking();
                    context.getBean(Shutdown.class)
                            .beforeNodeStops(() -> Mono.fromRunnable(() -> mayEnd.complete(null)));
                    Thread holder = new Thread(() -> {
                        lock.lock();
                        try {
                            work();
                            seen.add(raft.lock("another")
                                    .hold(Mono.just("the node runs"))
                                    .block(Soon.LIMIT));
                        } finally {
                            lock.unlock();
                        }
                    });
                    holder.start();
                    Mono.fromFuture(begun).block(Soon.LIMIT);
                });
        assertThat(seen).containsExactly("the node runs");
    }

    @Test
    void aJobMayCloseItsApplication() {
        TestMember.application().withBean(Jobs.class).run(context -> {
            Jobs jobs = context.getBean(Jobs.class);
            jobs.lead(() -> {
                context.close();
                seen.add("closed");
            });
        });
        assertThat(seen).containsExactly("closed");
    }
}
