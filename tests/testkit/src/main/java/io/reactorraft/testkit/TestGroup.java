package io.reactorraft.testkit;

import io.reactorraft.Leadership;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.RaftStatus;
import io.reactorraft.Role;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.spi.PeerStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The members behind a {@link TestRaft}: real nodes on an {@link InMemoryNetwork}. Their election timeout is so long that
 * nobody campaigns unless told to, by the message with which a leader hands over (thesis §3.10).
 *
 * <p><b>Threads.</b> Any, but one change of leadership at a time.
 */
final class TestGroup {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    /** No test takes longer. */
    private static final Duration NO_ELECTION = Duration.ofHours(1);

    /** How often to look whether the next step can be taken. */
    private static final Duration LOOK = Duration.ofMillis(2);

    /** A step has an effect by then, unless the machine is busy. */
    private static final int FIRST_REPEAT = 32;

    /** The other members have nobody left to hand leadership to when they stop, and are not to look for long. */
    private static final Duration QUICK_STOP = Duration.ofMillis(90);

    private final Scheduler scheduler = Schedulers.newSingle("test-raft", true);
    private final InMemoryNetwork network = new InMemoryNetwork(scheduler, 1);
    private final List<TestMember> members = new ArrayList<>();
    private final int firstRepeat;

    private record TestMember(RaftNode<?, ?> node, InMemoryTransport transport) {
        RaftStatus status() {
            return node.status();
        }

        Leadership leadership() {
            return node.status().leadership();
        }
    }

    TestGroup() {
        this(FIRST_REPEAT);
    }

    /** {@code firstRepeat}: the look at which a step is first repeated, a power of two. */
    TestGroup(int firstRepeat) {
        this.firstRepeat = firstRepeat;
    }

    /** The ids of all members; the first one is the application's. */
    static List<String> ids() {
        return IDS;
    }

    /** The ids of those beside the application's. */
    List<String> others() {
        return IDS.subList(1, IDS.size());
    }

    /** Adds the next member. */
    <C, R> RaftNode<C, R> add(RaftNodeBuilder<C, R> builder) {
        RaftConfig config = RaftConfig.defaults().withElectionTimeout(NO_ELECTION);
        InMemoryTransport transport = network.transport();
        RaftNode<C, R> node = builder.members("n1=memory:1", "n2=memory:2", "n3=memory:3")
                .dataDir(Path.of("memory"))
                .config(members.isEmpty() ? config : config.withStopGrace(QUICK_STOP))
                .transport(transport)
                .logStore(new InMemoryLogStore())
                .snapshotStore(new InMemorySnapshotStore())
                .build();
        members.add(new TestMember(node, transport));
        return node;
    }

    /** Starts all members, and has the application's lead. */
    Mono<Void> start() {
        return Mono.when(members.stream().map(each -> each.node.start()).toList())
                .then(Mono.defer(() -> lead(IDS.get(0))))
                .then();
    }

    /** Has a member lead; completes once the application's node sees it. */
    Mono<Leadership> lead(String id) {
        Predicate<Leadership> reached =
                id.equals(IDS.get(0)) ? Leadership::leading : seen -> id.equals(seen.leaderId());
        return Mono.defer(() -> {
            Election election = new Election(id);
            return reach(reached.and(election::stands), election::step);
        });
    }

    /** Has nobody lead; completes once the application's node sees it. */
    Mono<Leadership> vacate() {
        return reach(seen -> seen.role() == Role.FOLLOWER && seen.leaderId() == null, attempt -> depose());
    }

    /** Takes the step until the application's node sees what is wanted. One thread does both, so no step follows the last look. */
    private Mono<Leadership> reach(Predicate<Leadership> wanted, LongConsumer step) {
        TestMember application = members.get(0);
        AtomicLong attempts = new AtomicLong();
        Flux<Leadership> looks = Flux.interval(Duration.ZERO, LOOK, scheduler)
                .onBackpressureDrop()
                .filter(look -> isStarted() || wanted.test(application.leadership()))
                .index((number, look) -> number + 1)
                .map(number -> {
                    Leadership now = application.leadership();
                    if (!wanted.test(now) && isDue(number)) {
                        step.accept(attempts.getAndIncrement());
                    }
                    return now;
                });
        return looks.filter(wanted)
                .next()
                .flatMap(shown -> application
                        .node
                        .leadership() // by then earlier subscribers have been told
                        .filter(told -> told.term() >= shown.term() && wanted.test(told))
                        .next());
    }

    /** The first look, and further ones at doubling distances in case that the step had no effect. */
    private boolean isDue(long number) {
        return number == 1 || (number >= firstRepeat && Long.bitCount(number) == 1);
    }

    /** Whether all members have met. To ask for the status makes them try. */
    private boolean isStarted() {
        return members.stream()
                .allMatch(each -> each.status().appliedIndex() > 0
                        && each.transport.status(each.node.groupId()).stream().allMatch(PeerStatus::reachable));
    }

    /**
     * The steps by which one member comes to lead. A step may take effect late, on a busy machine. If it deposed the new leader then, nobody
     * might ever lead again. So each step is in a later term than any that the steps before it can begin, and only a leader of a term after
     * the last step counts.
     */
    private final class Election {
        private final String id;
        private volatile long termOfLastStep = -2;

        Election(String id) {
            this.id = id;
        }

        boolean stands(Leadership seen) {
            return seen.term() > termOfLastStep;
        }

        /** Where somebody leads, an orderly handover. If nobody leads, or that had no effect, a member is told to stand for election. */
        void step(long attempt) {
            String leader = leader();
            if (id.equals(leader) && term() > termOfLastStep) {
                return; // it has yet to show it
            }
            termOfLastStep = Math.max(term(), termOfLastStep + 2);
            if (leader != null && attempt == 0) {
                member(leader).node.transferLeadership(id).subscribe(done -> {}, notNow -> {});
            } else {
                tell(leader == null ? candidate(id, attempt) : member(id), MessageType.MSG_TIMEOUT_NOW, termOfLastStep);
            }
        }
    }

    /** Each in turn, the longest log first: of two logs of one length only one may be able to win. */
    private TestMember candidate(String wanted, long attempt) {
        return members.stream()
                .sorted(Comparator.comparingLong(
                                (TestMember each) -> -each.status().lastIndex())
                        .thenComparing(each -> !each.node.id().equals(wanted)))
                .toList()
                .get((int) (attempt % members.size()));
    }

    /** All that a member learns from this answer is that a later term has begun. */
    private void depose() {
        long next = term() + 1;
        members.forEach(each -> tell(each, MessageType.MSG_HEARTBEAT_RESPONSE, next));
    }

    private void tell(TestMember to, MessageType type, long term) {
        TestMember from = members.get(to.node.id().equals(IDS.get(0)) ? 1 : 0);
        from.transport.send(
                to.node.groupId(),
                Message.newBuilder()
                        .setType(type)
                        .setFrom(from.node.id())
                        .setTo(to.node.id())
                        .setTerm(term)
                        .build());
    }

    private long term() {
        return members.stream()
                .mapToLong(each -> each.leadership().term())
                .max()
                .orElseThrow();
    }

    /** Whom some member knows to lead; null: nobody. */
    private @Nullable String leader() {
        long term = term();
        return members.stream()
                .map(TestMember::leadership)
                .filter(each -> each.term() == term && each.leaderId() != null)
                .map(Leadership::leaderId)
                .findFirst()
                .orElse(null);
    }

    private TestMember member(String id) {
        return members.get(IDS.indexOf(id));
    }

    /** The application's member first, so that it ends as in production. */
    Mono<Void> stop() {
        return Flux.fromIterable(members)
                .concatMap(each -> each.node.stop())
                .then(Mono.fromRunnable(scheduler::dispose));
    }
}
