package io.reactorraft.testkit;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.Ending;
import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.spi.StartRefusedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Tests many groups in a few processes, where each process has one shared transport and log. The seed selects a
 * scenario for each group, which must not affect the other groups. Extend this class, and implement the methods that
 * create nodes and let time pass.
 */
public abstract class ManyGroups {

    /** What may happen to a group. */
    private enum Fate {
        /** Nothing: it is there to notice. */
        NONE,
        REMOVED,
        REPLACED,
        ADDED,
        ALONE,
        RESTARTED
    }

    /**
     * The settings with which a node starts.
     *
     * @param members the initial members
     * @param seeds the addresses through which the node joins. Empty for an initial member
     * @param forcedAt the last index at which the node forces a new cluster, or null for a normal start
     */
    public record Start(
            String process,
            String groupId,
            List<Member> members,
            List<String> seeds,
            @Nullable Long forcedAt) {}

    private final int count;
    private final List<String> processes;
    private final Random random;
    private final Map<String, Group> groups = new TreeMap<>();

    protected ManyGroups(long seed, int count, List<String> processes) {
        this.count = count;
        this.processes = processes;
        random = new Random(seed);
    }

    /** Creates a node that uses the transport and the log of its process, without starting it. */
    protected abstract RaftNode<String, Long> node(Start start, StateMachine<String, Long> machine);

    /** The address of the process. */
    protected abstract String address(String process);

    /** Waits until the condition is true, and fails if it does not become true. */
    protected abstract void await(String what, BooleanSupplier condition);

    /** Restarts the process with the same disk. All of its nodes have already been stopped. */
    protected abstract void restart(String process);

    /** Returns whether an undisturbed group is expected to keep its term. */
    protected abstract boolean keepsTerms();

    /** Runs each group's scenario, and then restarts every process. */
    public final void run() {
        for (int i = 0; i < count; i++) {
            Fate fate = Fate.values()[i % Fate.values().length];
            groups.put(
                    "group" + i,
                    new Group("group" + i, fate, shuffled(processes).subList(0, 3)));
        }
        shuffled(groups.values()).forEach(Group::found);
        groups.values().forEach(Group::awaitLeader);
        Map<String, Long> terms = new TreeMap<>();
        for (Group group : shuffled(groups.values())) {
            groups.values().forEach(each -> terms.put(each.id, each.term()));
            group.meetFate();
            groups.values()
                    .forEach(each -> each.check(each.equals(group) || !keepsTerms() ? null : terms.get(each.id)));
        }
        for (String process : shuffled(processes)) {
            List<Group> there = shuffled(groups.values()).stream()
                    .filter(group -> group.nodes.containsKey(process))
                    .toList();
            there.forEach(group -> group.stop(process));
            restart(process);
            shuffled(there).forEach(group -> group.start(process, null));
            groups.values().forEach(group -> group.check(null));
        }
        groups.values().forEach(group -> List.copyOf(group.nodes.keySet()).forEach(group::stop));
    }

    private <T> List<T> shuffled(Collection<T> all) {
        List<T> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, random);
        return shuffled;
    }

    private <T> @Nullable T done(String what, Mono<T> work) {
        AtomicReference<@Nullable T> result = new AtomicReference<>();
        AtomicReference<@Nullable Object> end = new AtomicReference<>();
        work.subscribe(result::set, end::set, () -> end.set("done"));
        await(what, () -> end.get() != null);
        if (end.get() instanceof Throwable error) {
            throw new AssertionError(what, error);
        }
        return result.get();
    }

    private final class Group {
        private final String id;
        private final Fate fate;
        private final List<Member> founders;
        private final Map<String, RaftNode<String, Long>> nodes = new TreeMap<>();
        private final Map<String, Counter> states = new TreeMap<>();
        private final Map<String, Object> ends = new TreeMap<>();
        private long writes;

        Group(String id, Fate fate, List<String> first) {
            this.id = id;
            this.fate = fate;
            founders = first.stream()
                    .sorted()
                    .map(process -> Member.voter(process, address(process)))
                    .toList();
        }

        void found() {
            shuffled(founders).forEach(member -> start(member.id(), null));
        }

        void start(String process, @Nullable Long forcedAt) {
            boolean isFounder = founders.stream().anyMatch(member -> member.id().equals(process));
            List<String> seeds = isFounder
                    ? List.of()
                    : founders.stream().map(Member::address).toList();
            Counter state = new Counter();
            RaftNode<String, Long> node = node(new Start(process, id, founders, seeds, forcedAt), state);
            ends.remove(process);
            states.put(process, state);
            nodes.put(process, node);
            node.closed().subscribe(end -> ends.put(process, end), error -> ends.put(process, error));
            node.start().subscribe(nothing -> {}, error -> ends.put(process, error));
        }

        void stop(String process) {
            done(
                    id + " stops on " + process,
                    Objects.requireNonNull(nodes.get(process)).stop());
        }

        @Nullable
        RaftNode<String, Long> leader() {
            return nodes.values().stream()
                    .filter(node -> node.status().leadership().leading())
                    .findFirst()
                    .orElse(null);
        }

        RaftNode<String, Long> awaitLeader() {
            await(this + " has a leader", () -> leader() != null);
            RaftNode<String, Long> leader = leader();
            return leader == null ? awaitLeader() : leader;
        }

        long term() {
            return nodes.values().stream()
                    .mapToLong(node -> node.status().leadership().term())
                    .max()
                    .orElse(0);
        }

        /** All of its nodes run, take part in a write, and have all writes before it. */
        void check(@Nullable Long term) {
            writes++;
            AtomicReference<@Nullable Object> written = new AtomicReference<>("");
            await(this + " takes write " + writes, () -> {
                RaftNode<String, Long> leader = leader();
                if (leader != null && "".equals(written.get())) {
                    written.set(null);
                    leader.propose(String.valueOf(writes))
                            .subscribe(applied -> written.set(applied), error -> written.set(""));
                }
                return written.get() != null && !"".equals(written.get());
            });
            long index = awaitLeader().status().commitIndex();
            await(
                    this + " has it everywhere",
                    () -> nodes.values().stream().allMatch(node -> node.status().appliedIndex() >= index));
            for (String process : nodes.keySet()) {
                long count = Objects.requireNonNull(states.get(process)).count;
                if (count != writes) {
                    throw new AssertionError(this + " has " + count + " of " + writes + " writes on " + process);
                }
            }
            if (!ends.isEmpty() || (term != null && term() != term)) {
                throw new AssertionError(this + " noticed another group; its term was " + term);
            }
        }

        void meetFate() {
            RaftNode<String, Long> leader = awaitLeader();
            String victim = shuffled(nodes.keySet()).get(0);
            switch (fate) {
                case NONE -> {}
                case REMOVED -> {
                    done(this + " removes " + victim, leader.membership().remove(victim));
                    ends(victim, "was removed", end -> end == Ending.REMOVED);
                }
                case REPLACED -> {
                    String other = shuffled(nodes.keySet()).stream()
                            .filter(process -> !process.equals(leader.id()))
                            .findFirst()
                            .orElseThrow();
                    leader.membership().replace(other).subscribe(members -> {}, error -> {});
                    ends(other, "was replaced", end -> end == Ending.REMOVED || end instanceof StartRefusedException);
                    done(this + " removes " + other, awaitLeader().membership().remove(other));
                }
                case ADDED -> {
                    String added = processes.stream()
                            .filter(process -> !nodes.containsKey(process))
                            .findFirst()
                            .orElseThrow();
                    start(added, null);
                }
                case ALONE -> goOnAlone(victim);
                case RESTARTED -> {
                    List<String> stopped = shuffled(nodes.keySet()).subList(0, 1 + random.nextInt(nodes.size()));
                    stopped.forEach(this::stop);
                    shuffled(stopped).forEach(process -> start(process, null));
                }
            }
        }

        private void goOnAlone(String survivor) {
            List<String> all = List.copyOf(nodes.keySet());
            all.forEach(this::stop);
            long last = Objects.requireNonNull(nodes.get(survivor)).status().lastIndex();
            start(survivor, last);
            await(this + " goes on alone", () -> leader() != null);
            all.stream().filter(process -> !process.equals(survivor)).forEach(nodes::remove);
            ends.clear();
            for (String process : all) {
                if (!process.equals(
                        survivor)) { // one of those that were left behind comes back, and finds nobody to go on with
                    start(process, null);
                    RaftNode<String, Long> old = Objects.requireNonNull(nodes.remove(process));
                    groups.values().forEach(each -> each.check(null));
                    done(this + " stops its old member on " + process, old.stop());
                    ends.remove(process);
                }
            }
        }

        private void ends(String process, String why, Predicate<Object> expected) {
            await(this + " ends on " + process + ", where it " + why, () -> ends.containsKey(process));
            Object end = Objects.requireNonNull(ends.remove(process));
            nodes.remove(process);
            if (!expected.test(end)) {
                throw new AssertionError(this + " " + why + " on " + process + ", and ended with " + end);
            }
        }

        @Override
        public String toString() {
            return id + " (" + fate + ", on " + nodes.keySet() + ", ended " + ends + ")";
        }
    }

    /** Counts the commands 1, 2, 3 and so on, each of which may come again, up to the first that is missing. */
    private static final class Counter implements StateMachine<String, Long> {
        private volatile long count;

        @Override
        public Codec<String> commandCodec() {
            return Codec.utf8();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }

        @Override
        public Long apply(Committed<String> entry) {
            long next = count + 1;
            if (entry.command().equals(String.valueOf(next))) {
                count = next;
            }
            return count;
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(Codec.int64().encode(count));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.map(Codec.int64()::decode)
                    .doOnNext(read -> count = read)
                    .then();
        }
    }
}
