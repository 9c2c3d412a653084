package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.locks.LockRegistry;

/** What Spring Integration gets if the application has the library for locks. */
@Tag("slow")
class IntegrationLocksTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final TestRaft raft = new TestRaft().part("coordination", Coordination::state);
    private final RaftNode<Void, Void> node = raft.node();
    private final Coordination coordination = Coordination.of(node);
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RaftLockRegistryAutoConfiguration.class))
            .withBean(RaftNode.class, () -> node)
            .withBean(Coordination.class, () -> coordination);

    @BeforeEach
    void start() {
        node.start().block(SOON);
    }

    @AfterEach
    void close() {
        raft.close();
    }

    @Test
    void theRegistryGivesTheLocksOfTheGroup() {
        runner.run(context -> {
            LockRegistry<?> registry = context.getBean(LockRegistry.class);
            for (String key : List.of("orders", "orders ".repeat(1000))) {
                Lock lock = registry.obtain(key);
                assertThat(lock.tryLock()).isTrue();
                assertThat(CompletableFuture.supplyAsync(registry.obtain(key)::tryLock)
                                .join())
                        .as("another thread gets it")
                        .isFalse();
                assertThat(registry.obtain(key).tryLock()).as("the same thread").isTrue();
                lock.unlock();
                lock.unlock();
            }
        });
        runner.withBean("own", LockRegistry.class, () -> Mockito.mock(LockRegistry.class))
                .run(context ->
                        assertThat(context).hasSingleBean(LockRegistry.class).hasBean("own"));
    }

    /** Notes each event, and whether the instance led while the listener was called. */
    private final class Listener implements ApplicationListener<AbstractLeaderEvent> {
        private final BlockingQueue<AbstractLeaderEvent> events = new LinkedBlockingQueue<>();
        private final BlockingQueue<Boolean> leads = new LinkedBlockingQueue<>();

        @Override
        public void onApplicationEvent(AbstractLeaderEvent event) {
            leads.add(coordination.leadership("feed").grant().isPresent());
            events.add(event);
        }

        Context expect(Class<?> type) throws InterruptedException {
            AbstractLeaderEvent event =
                    Objects.requireNonNull(events.poll(SOON.toSeconds(), TimeUnit.SECONDS), "no event");
            assertThat(event).isInstanceOf(type);
            assertThat(event.getRole()).isEqualTo("feed");
            return event.getContext();
        }
    }

    @Test
    void theEndpointsOfARoleStopBeforeAnotherInstanceLeads() throws InterruptedException {
        Listener listener = new Listener();
        runner.withPropertyValues("reactor-raft.integration.roles=feed")
                .withBean(Listener.class, () -> listener)
                .run(context -> {
                    listener.expect(OnRevokedEvent.class); // for endpoints that have started by themselves
                    Context role = listener.expect(OnGrantedEvent.class);
                    assertThat(role.isLeader()).isTrue();
                    role.yield();
                    listener.expect(OnRevokedEvent.class);
                    listener.expect(OnGrantedEvent.class); // nobody else wants it
                });
        listener.expect(OnRevokedEvent.class);
        assertThat(listener.leads).containsExactly(false, true, true, true, true);
        assertThat(coordination
                        .leadership("feed")
                        .leader()
                        .filter(leader -> leader.isEmpty())
                        .blockFirst(SOON))
                .as("the leader in the end")
                .isEmpty();
    }
}
