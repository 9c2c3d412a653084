package io.reactorraft.spring.boot.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.Total;
import io.reactorraft.testkit.TestRaft;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import reactor.core.publisher.Mono;

/** What still has a node while the application shuts down. The application's beans are made before the node, as in any application. */
class NodeShutdownTest {
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final TestRaft raft = new TestRaft().part("coordination", Coordination::state);
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class))
            .withBean(TestRaft.class, () -> raft);

    private ApplicationContextRunner withNode(ApplicationContextRunner runner) {
        return runner.withBean("node", RaftNode.class, raft::node, node -> node.setDependsOn("testRaft"));
    }

    /** Each runs the given code when Spring begins to wait for its tasks. Virtual threads have the last kind. */
    static Stream<Function<Runnable, Executor>> executorsThatAwaitTermination() {
        return Stream.of(NodeShutdownTest::scheduler, NodeShutdownTest::pool, NodeShutdownTest::threadForEachTask);
    }

    @SuppressWarnings("serial")
    private static Executor scheduler(Runnable awaits) {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler() {
            @Override
            public void shutdown() {
                awaits.run();
                super.shutdown();
            }
        };
        scheduler.setWaitForTasksToCompleteOnShutdown(true);
        scheduler.setAwaitTerminationMillis(Soon.LIMIT.toMillis());
        return scheduler;
    }

    @SuppressWarnings("serial")
    private static Executor pool(Runnable awaits) {
        ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor() {
            @Override
            public void shutdown() {
                awaits.run();
                super.shutdown();
            }
        };
        pool.setWaitForTasksToCompleteOnShutdown(true);
        pool.setAwaitTerminationMillis(Soon.LIMIT.toMillis());
        return pool;
    }

    @SuppressWarnings("serial")
    private static Executor threadForEachTask(Runnable awaits) {
        SimpleAsyncTaskScheduler threads = new SimpleAsyncTaskScheduler() {
            @Override
            public void close() {
                awaits.run();
                super.close();
            }
        };
        threads.setTaskTerminationTimeout(Soon.LIMIT.toMillis());
        return threads;
    }

    @ParameterizedTest
    @Tag("slow")
    @MethodSource("executorsThatAwaitTermination")
    void aTaskKeepsItsLockWhileSpringWaitsForIt(Function<Runnable, Executor> kind) {
        CompletableFuture<Void> awaited = new CompletableFuture<>();
        Executor executor = kind.apply(() -> awaited.complete(null));
        closeWhileATaskHasALock(withNode(application.withBean("jobs", Executor.class, () -> executor)), awaited);
    }

    @Test
    void aTaskKeepsItsLockAtShutdownIfTheNodeDependsOnItsExecutor() {
        CompletableFuture<Void> awaited = new CompletableFuture<>();
        closeWhileATaskHasALock(
                application
                        .withBean("jobs", Executor.class, () -> pool(() -> awaited.complete(null)))
                        .withBean("node", RaftNode.class, raft::node, node -> node.setDependsOn("testRaft", "jobs")),
                awaited);
    }

    private void closeWhileATaskHasALock(ApplicationContextRunner runner, CompletableFuture<Void> awaited) {
        CompletableFuture<Void> locked = new CompletableFuture<>();
        runner.run(context -> {
            Lock lock = context.getBean(Coordination.class).lock("stock").blocking();
            context.getBean("jobs", Executor.class).execute(() -> {
                lock.lock();
                try {
                    locked.complete(null);
                    awaited.join();
                } finally {
                    lock.unlock(); // throws if the lock was lost
                }
                seen.add("unlocked");
            });
            Mono.fromFuture(locked).block(Soon.LIMIT);
        });
        assertThat(seen).containsExactly("unlocked");
    }

    private static String stateOf(RaftNode<?, ?> node) {
        return canRead(node) ? "runs" : "stopped";
    }

    private static boolean canRead(RaftNode<?, ?> node) {
        return Boolean.TRUE.equals(node.read(() -> true).onErrorReturn(false).block(Soon.LIMIT));
    }

    @Test
    void beansAreDestroyedInTheirOrderThenTheNodeStopsThenWhatItNeedsIsDestroyed() {
        CompletableFuture<RaftNode<?, ?>> node = new CompletableFuture<>();
        Function<String, DisposableBean> bean = name -> () -> seen.add(name + ": " + stateOf(node.join()));
        withNode(application
                        .withBean("first", DisposableBean.class, () -> bean.apply("first"))
                        .withBean("database", DisposableBean.class, () -> bean.apply("database"))
                        .withBean("state", Total.class, Total::new, state -> state.setDependsOn("database"))
                        .withBean("second", DisposableBean.class, () -> bean.apply("second")))
                .run(context -> {
                    RaftNode<?, ?> started = context.getBean(RaftNode.class);
                    node.complete(started);
                    context.getBean(Shutdown.class)
                            .beforeNodeStops(() -> started.read(() -> "last work: runs")
                                    .doOnNext(seen::add)
                                    .then());
                });
        assertThat(seen).containsExactly("second: runs", "first: runs", "last work: runs", "database: stopped");
    }

    @Test
    void aShutdownIsKnownBeforeAnyListenerHearsOfItAlsoWithLazyBeans() {
        withNode(application)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> {
                    Shutdown shutdown = context.getBean(Shutdown.class);
                    shutdown.beforeNodeStops(() -> Mono.error(new IllegalStateException("on purpose")));
                    shutdown.beforeNodeStops(() -> Mono.fromRunnable(() -> seen.add("last work")));
                    context.addApplicationListener(event -> {
                        if (event instanceof ContextClosedEvent) {
                            seen.add("has begun: " + shutdown.hasBegun());
                        }
                    });
                    assertThat(shutdown.hasBegun()).isFalse();
                });
        assertThat(seen).containsExactly("has begun: true", "last work");
    }

    @Test
    void aContextThatIsOnlyStoppedStopsItsNode() {
        withNode(application).run(context -> {
            context.stop();
            assertThat(stateOf(context.getBean(RaftNode.class))).isEqualTo("stopped");
        });
    }
}
