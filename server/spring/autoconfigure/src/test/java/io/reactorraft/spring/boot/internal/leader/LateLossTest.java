package io.reactorraft.spring.boot.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.internal.leadership.LeaderThreads;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.LeadershipGranted;
import io.reactorraft.spring.LeadershipRevoked;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.RaftIntegrationAutoConfiguration;
import io.reactorraft.spring.boot.RaftLockRegistryAutoConfiguration;
import io.reactorraft.spring.boot.SettableLeadership;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.TestMember;
import io.reactorraft.testkit.TestRaft;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Work ends with its leadership while the application keeps threads busy. */
class LateLossTest {
    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    private final List<Object> events = new CopyOnWriteArrayList<>();

    static class Jobs {
        @LeaderOnly
        Flux<Object> ofTheGroup(Runnable cleanUp) {
            return Flux.never().doOnCancel(cleanUp);
        }

        @LeaderOnly("feed")
        Flux<Object> named(Runnable cleanUp) {
            return Flux.never().doOnCancel(cleanUp);
        }
    }

    @AfterEach
    void freeTheThreads() {
        mayEnd.complete(null);
    }

    private ApplicationContextRunner listening(Consumer<Object> also) {
        ApplicationListener<?> listener = event -> {
            Object heard = event instanceof PayloadApplicationEvent<?> wrapped ? wrapped.getPayload() : event;
            events.add(heard);
            also.accept(heard);
        };
        return TestMember.application().withInitializer(context -> context.addApplicationListener(listener));
    }

    private long count(Class<?> type) {
        return events.stream().filter(type::isInstance).count();
    }

    /** Each cancel hangs until all have begun. */
    private void loseWithSlowCancels(int calls, Function<Runnable, Flux<Object>> job, Runnable loss) throws Exception {
        AtomicInteger cancels = new AtomicInteger();
        for (int i = 0; i < calls; i++) {
            job.apply(() -> {
                        cancels.incrementAndGet();
                        mayEnd.join();
                    })
                    .subscribe();
        }
        new Thread(loss).start();
        Soon.until("all calls are cancelled", () -> cancels.get() >= calls);
    }

    @Test
    void slowCancelsOnTheNodesThreadHoldUpNeitherOtherCallsNorTheEvent() {
        listening(event -> {}).withBean(Jobs.class).run(context -> {
            Soon.until("it leads", () -> count(LeadershipGranted.class) == 1);
            TestRaft raft = context.getBean(TestRaft.class);
            RaftNode<?, ?> node = context.getBean(RaftNode.class);
            node.whileLeader(term -> Flux.never().doOnCancel(mayEnd::join)).subscribe();
            loseWithSlowCancels(
                    LeaderThreads.MAX_CANCELS / 2,
                    context.getBean(Jobs.class)::ofTheGroup,
                    () -> raft.moveLeadershipTo("n2"));
            Soon.until("listeners hear of the loss", () -> count(LeadershipRevoked.class) == 1);
            mayEnd.complete(null);
        });
        assertThat(count(LeadershipRevoked.class)).isEqualTo(1);
    }

    @Test
    void aLostLeaseEndsWorkWithinItsTermAndLeadershipReturnsInThatTerm() {
        SettableLeadership leadership = new SettableLeadership();
        listening(event -> {})
                .withBean(RaftLeadership.class, () -> leadership)
                .withBean(Jobs.class)
                .run(context -> {
                    leadership.lead(3);
                    Soon.until("it leads", () -> count(LeadershipGranted.class) == 1);
                    loseWithSlowCancels(1, context.getBean(Jobs.class)::ofTheGroup, leadership::loseLeaseSilently);
                    Soon.until("listeners hear of the loss", () -> count(LeadershipRevoked.class) == 1);
                    mayEnd.complete(null);
                    leadership.lead(3);
                    Soon.until("it leads again", () -> count(LeadershipGranted.class) == 2);
                });
    }

    @Test
    void aSlowCancelHoldsUpNoOtherCallOfItsName() {
        TestMember.application().withBean(Jobs.class).run(context -> {
            Coordination raft = context.getBean(Coordination.class);
            Soon.until("it leads", () -> raft.leadership("feed").grant().isPresent());
            RaftNode<?, ?> node = context.getBean(RaftNode.class);
            loseWithSlowCancels(
                    3, context.getBean(Jobs.class)::named, () -> node.stop().subscribe());
            mayEnd.complete(null);
        });
    }

    @Test
    void aRoleIsRevokedWhileTheSharedThreadsAreBusy() {
        listening(event -> {})
                .withConfiguration(AutoConfigurations.of(RaftLockRegistryAutoConfiguration.class))
                .withPropertyValues("reactor-raft.integration.roles=feed")
                .run(context -> {
                    Soon.until("it has the role", () -> count(OnGrantedEvent.class) == 1);
                    long revoked = count(OnRevokedEvent.class);
                    for (int i = 0; i < 2 * Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE; i++) {
                        Schedulers.boundedElastic().schedule(mayEnd::join);
                    }
                    context.getBean(RaftNode.class).stop().subscribe();
                    Soon.until("the role is revoked", () -> count(OnRevokedEvent.class) > revoked);
                    mayEnd.complete(null);
                });
    }

    @Test
    void theRoleOfTheGroupIsRevokedWhileAListenerIsBusy() {
        listening(event -> {
                    if (event instanceof LeadershipGranted) {
                        mayEnd.join();
                    }
                })
                .withConfiguration(AutoConfigurations.of(RaftIntegrationAutoConfiguration.class))
                .withPropertyValues("reactor-raft.integration.group-events=true")
                .run(context -> {
                    Soon.until("it has the role", () -> count(OnGrantedEvent.class) == 1);
                    context.getBean(TestRaft.class).moveLeadershipTo("n2");
                    Soon.until("the role is revoked", () -> count(OnRevokedEvent.class) == 1);
                    mayEnd.complete(null);
                });
    }
}
