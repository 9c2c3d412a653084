package io.reactorraft.testkit;

import io.reactorraft.Leadership;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.RaftStatus;
import io.reactorraft.Role;
import io.reactorraft.VirtualNode;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.memory.InMemoryTransport;
import io.reactorraft.testkit.internal.world.DataDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

    /** After so many looks, a member is told once more to stand for election. It may not have been ready. */
    private static final int LOOKS_PER_REPEAT = 32;

    /** The other members have nobody left to hand leadership to when they stop, and are not to look for long. */
    private static final Duration QUICK_STOP = Duration.ofMillis(90);

    private final Scheduler scheduler = Schedulers.newSingle("test-raft", true);
    private final InMemoryNetwork network = new InMemoryNetwork(scheduler, 1);
    private final List<TestMember> members = new ArrayList<>();
    private final DataDirectory files = new DataDirectory();
    private final int looksPerRepeat;
    private final Supplier<Duration> advance;
    private boolean keepsFiles;

    private record TestMember(RaftNode<?, ?> node, InMemoryTransport transport) {
        RaftStatus status() {
            return node.status();
        }

        Leadership leadership() {
            return node.status().leadership();
        }
    }

    /** {@code advance} tells how far the members' clocks are ahead of the machine's. */
    TestGroup(Supplier<Duration> advance) {
        this(LOOKS_PER_REPEAT, advance);
    }

    TestGroup(int looksPerRepeat) {
        this(looksPerRepeat, () -> Duration.ZERO);
    }

    private TestGroup(int looksPerRepeat, Supplier<Duration> advance) {
        this.advance = advance;
        this.looksPerRepeat = looksPerRepeat;
    }

    /** The ids of all members; the first one is the application's. */
    static List<String> ids() {
        return IDS;
    }

    /** The ids of those beside the application's. */
    List<String> others() {
        return IDS.subList(1, IDS.size());
    }

    /** The application's member gets a real directory. To be called before that member is added. */
    void keepFiles() {
        keepsFiles = true;
    }

    /** Adds the next member. */
    <C, R> RaftNode<C, R> add(RaftNodeBuilder<C, R> builder) {
        RaftConfig config = RaftConfig.defaults().withElectionTimeout(NO_ELECTION);
        InMemoryTransport transport = network.transport();
        RaftNode<C, R> node = VirtualNode.advancedBy(builder, advance)
                .members("n1=memory:1", "n2=memory:2", "n3=memory:3")
                .dataDir(keepsFiles && members.isEmpty() ? files.path() : Path.of("memory"))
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
            return reach(reached, seen -> election.step());
        });
    }

    /** Has nobody lead; completes once the application's node sees it. */
    Mono<Leadership> vacate() {
        return reach(seen -> seen.role() == Role.FOLLOWER && seen.leaderId() == null, this::depose);
    }

    /** Takes the step until the application's node sees what is wanted. One thread does both, so no step follows the last look. */
    private Mono<Leadership> reach(Predicate<Leadership> wanted, Consumer<Leadership> step) {
        TestMember application = members.get(0);
        Flux<Leadership> looks = Flux.interval(Duration.ZERO, LOOK, scheduler)
                .onBackpressureDrop()
                .filter(look -> isStarted() || wanted.test(application.leadership()))
                .map(look -> {
                    Leadership now = application.leadership();
                    if (!wanted.test(now)) {
                        step.accept(now);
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

    /** Whether all members have met. To ask for the status makes them try. */
    private boolean isStarted() {
        return members.stream()
                .allMatch(each -> each.status().appliedIndex() > 0
                        && each.transport.status(each.node.groupId()).stream().allMatch(PeerStatus::reachable));
    }

    /**
     * The steps by which one member comes to lead. A step may take effect late, on a busy machine. So a step never interrupts an election,
     * and all steps of one term make the same member stand. A late step is then of an earlier term, and is ignored.
     */
    private final class Election {
        private final String id;

        /** They stand in turn while nobody leads. The application's member is not needed: of any two members, one can win. */
        private final List<String> candidates;

        private long term = -1;
        private int looks;
        private int vacancies;
        private String candidate;

        Election(String id) {
            this.id = id;
            this.candidates =
                    Stream.concat(Stream.of(id), others().stream()).distinct().toList();
            this.candidate = id;
        }

        void step() {
            List<Leadership> seen = members.stream().map(TestMember::leadership).toList();
            long latest = seen.stream().mapToLong(Leadership::term).max().orElseThrow();
            String leader = seen.stream()
                    .filter(each -> each.term() == latest && each.leading())
                    .map(Leadership::leaderId)
                    .findFirst()
                    .orElse(null);
            boolean isVacant = seen.stream().allMatch(each -> each.term() == latest && each.role() == Role.FOLLOWER);
            if (id.equals(leader) || (leader == null && !isVacant)) {
                return; // the application has yet to see the leader, or an election is under way
            }
            if (latest != term) {
                term = latest;
                looks = 0;
                candidate = isVacant ? candidates.get(vacancies++ % candidates.size()) : id;
            }
            if (leader != null && looks == 0) {
                // RaftNode.transferLeadership names no term, so it could depose this member when it next leads.
                tell(member(id), member(leader), MessageType.MSG_TRANSFER_LEADER, term);
            } else if (looks % looksPerRepeat == 0) {
                tell(member(candidate), MessageType.MSG_TIMEOUT_NOW, term);
            }
            looks++;
        }
    }

    /** All that a member learns from this answer is that the next term has begun, so a late one is ignored. */
    private void depose(Leadership seen) {
        members.forEach(each -> tell(each, MessageType.MSG_HEARTBEAT_RESPONSE, seen.term() + 1));
    }

    private void tell(TestMember to, MessageType type, long term) {
        tell(members.get(to.node.id().equals(IDS.get(0)) ? 1 : 0), to, type, term);
    }

    private static void tell(TestMember from, TestMember to, MessageType type, long term) {
        from.transport.send(
                to.node.groupId(),
                Message.newBuilder()
                        .setType(type)
                        .setFrom(from.node.id())
                        .setTo(to.node.id())
                        .setTerm(term)
                        .build());
    }

    /** After the stop. Blocks. */
    void deleteFiles() {
        files.delete();
    }

    private TestMember member(String id) {
        return members.get(IDS.indexOf(id));
    }

    Mono<Void> stop() {
        return stop(() -> {});
    }

    /** The application's member first, so that it ends as in production. {@code beforeOthers} runs when that member has stopped. */
    Mono<Void> stop(Runnable beforeOthers) {
        Flux<Mono<Void>> stops = Flux.fromIterable(members).map(each -> Mono.defer(each.node::stop));
        return Flux.concat(stops.take(1))
                .doOnTerminate(beforeOthers)
                .thenMany(Flux.concat(stops.skip(1)))
                .then(Mono.fromRunnable(scheduler::dispose));
    }
}
