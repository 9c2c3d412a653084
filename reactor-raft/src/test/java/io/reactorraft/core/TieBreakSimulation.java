package io.reactorraft.core;

import io.reactorraft.proto.ConfChangeTransition;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Three members of which mostly two vote, and a record that breaks their ties, by a seed. Any member asks to go on alone at any time. Writes
 * and their answers come late or never. The voters change, also in joint phases, and members catch up by snapshots.
 *
 * <p>No committed entry is replaced, a term has one leader, and a leader with a lease knows all that anybody has committed.
 */
final class TieBreakSimulation {

    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final int TICK = 10;
    private static final int HEARTBEAT_TICKS = 2;
    private static final long LEASE = 2 * HEARTBEAT_TICKS * TICK * 8 / 10;

    /** What many seeds have to reach, or they prove nothing. */
    enum Reached {
        LEADER_GOES_ON_ALONE,
        CANDIDATE_GOES_ON_ALONE,
        COMMIT_ALONE,
        GRANT_OUT_OF_DATE,
        THREE_VOTERS,
        JOINT_PHASE,
        SNAPSHOT,
        LEASE_BESIDE_A_LATER_TERM
    }

    private record Event(long time, long number, Runnable action) {}

    private record Round(String leader, long term) {}

    private final long seed;
    private final SplittableRandom random;
    private final Map<Reached, Long> reached;
    private final List<TestNode> nodes = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::number));
    private final Set<List<String>> cutLinks = new HashSet<>();
    private final Map<Long, Entry> committed = new HashMap<>();
    private final Map<Long, String> leaders = new HashMap<>();
    private final Map<Round, NavigableMap<Long, Long>> roundsBegun = new HashMap<>();
    private final Map<String, Integer> checkedEntries = new HashMap<>();

    private TieRecord record = TieRecord.FIRST;
    private String slowApplier = "";
    private long now;
    private long scheduled;

    TieBreakSimulation(long seed, Map<Reached, Long> reached) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.reached = reached;
        boolean leases = random.nextBoolean();
        ConfState members = ConfState.newBuilder()
                .addVoters("n1")
                .addVoters("n2")
                .addLearners("n3")
                .build();
        for (String id : IDS) {
            nodes.add(new TestNode(
                    id,
                    members,
                    1,
                    config -> config.seed(seed * 31 + id.hashCode())
                            .electionTicks(5)
                            .heartbeatTicks(HEARTBEAT_TICKS)
                            .leases(leases)));
        }
    }

    void run(int steps) {
        for (now = 1; now <= steps; now++) {
            for (TestNode node : nodes) {
                node.raw().passNanos(TestNode.TICK_NANOS / TICK);
                if (now % TICK == 0) {
                    node.raw().tick();
                }
            }
            while (!events.isEmpty() && events.peek().time <= now) {
                events.remove().action.run();
            }
            if (random.nextInt(3) == 0) {
                act(anyNode());
            }
            nodes.forEach(this::turn);
            nodes.forEach(this::check);
        }
    }

    private void act(TestNode node) {
        int choice = random.nextInt(100);
        if (choice < 30) {
            node.propose("command " + now);
        } else if (choice < 65) {
            renew(node);
        } else if (choice < 70) {
            ask(node);
        } else if (choice < 85) {
            node.raw().proposeConfChange(anyChange(node));
        } else if (choice < 88) {
            cut(node.id(), anyNode().id());
        } else if (choice < 92) {
            cutLinks.clear();
        } else if (choice < 94) {
            node.raw().forgetLeader();
            anyNode().raw().campaign();
        } else if (choice < 95) {
            node.raw().transferLeadership(anyNode().id());
        } else if (choice < 97) {
            slowApplier = random.nextBoolean() ? node.id() : "";
        } else {
            node.compact();
        }
    }

    private void cut(String from, String to) {
        cutLinks.add(List.of(from, to));
        if (random.nextInt(4) > 0) {
            cutLinks.add(List.of(to, from));
        }
    }

    /** Mostly a step towards two voters. */
    private ConfChangeV2 anyChange(TestNode leader) {
        ConfChangeV2.Builder change = ConfChangeV2.newBuilder();
        if (random.nextInt(5) == 0) {
            change.setTransition(ConfChangeTransition.forNumber(1));
        }
        boolean hasThree = leader.members().getVotersCount() == IDS.size();
        for (int left = random.nextInt(5) == 0 ? 2 : 1; left > 0; left--) {
            String id = anyNode().id();
            boolean demotes = !id.equals(leader.id()) && (hasThree || random.nextInt(3) == 0);
            change.addChanges(Cluster.change(demotes ? ConfChangeType.ADD_LEARNER : ConfChangeType.ADD_VOTER, id));
        }
        return change.build();
    }

    private void renew(TestNode node) {
        TieRecord next = record.renewedBy(node);
        if (next != null) {
            replace(record, next, () -> {});
        }
    }

    private void ask(TestNode node) {
        TieRecord seen = record;
        later(() -> {
            TieBreak.Request request = seen.askedBy(node);
            if (request != null) {
                replace(seen, seen.granting(node, request), () -> tellGrant(node, request));
            }
        });
    }

    private void tellGrant(TestNode node, TieBreak.Request request) {
        Reached kind =
                node.raw().role() == RaftRole.LEADER ? Reached.LEADER_GOES_ON_ALONE : Reached.CANDIDATE_GOES_ON_ALONE;
        count(node.raw().tieBreak().granted(request) ? kind : Reached.GRANT_OUT_OF_DATE, true);
    }

    private void replace(TieRecord seen, TieRecord next, Runnable answer) {
        later(() -> {
            if (record.version() == seen.version()) {
                record = next;
                if (random.nextInt(10) > 0) {
                    later(answer);
                }
            }
        });
    }

    /** Mostly soon, and sometimes so late that much has happened. */
    private void later(Runnable action) {
        long delay = random.nextInt(random.nextInt(12) == 0 ? 20 * TICK : TICK / 2);
        events.add(new Event(now + 1 + delay, scheduled++, action));
    }

    private void turn(TestNode node) {
        RawNode raw = node.raw();
        roundsOf(node).putIfAbsent(raw.lease().begun(), now);
        List<Message> out = new ArrayList<>();
        long commit = raw.commitIndex();
        if (raw.hasReady()) {
            node.takeReady(out);
        }
        if (random.nextBoolean()) {
            node.doAppendWork(out);
        }
        count(Reached.COMMIT_ALONE, raw.tieBreak().isAlone() && raw.commitIndex() > commit);
        if (random.nextInt(node.id().equals(slowApplier) ? 60 : 2) == 0) {
            node.doApplyWork();
        }
        out.forEach(message -> later(() -> deliver(message)));
    }

    private void deliver(Message message) {
        boolean arrives = !cutLinks.contains(List.of(message.getFrom(), message.getTo()));
        if (arrives) {
            node(message.getTo()).raw().step(message);
        }
        if (message.getType() == MessageType.MSG_SNAPSHOT) {
            count(Reached.SNAPSHOT, arrives);
            node(message.getFrom()).raw().reportSnapshot(message.getTo(), arrives);
        }
    }

    private NavigableMap<Long, Long> roundsOf(TestNode node) {
        return roundsBegun.computeIfAbsent(new Round(node.id(), node.raw().term()), round -> new TreeMap<>());
    }

    private void check(TestNode node) {
        RawNode raw = node.raw();
        List<Entry> applied = node.applied();
        int checked = Math.min(applied.size(), checkedEntries.getOrDefault(node.id(), 0));
        for (Entry entry : applied.subList(checked, applied.size())) {
            require(committed.computeIfAbsent(entry.getIndex(), index -> entry).equals(entry), "replicas differ");
        }
        checkedEntries.put(node.id(), applied.size());
        require(raw.takeOtherHistories().isEmpty(), "a committed entry is lost");
        if (raw.role() == RaftRole.LEADER) {
            require(leaders.computeIfAbsent(raw.term(), term -> node.id()).equals(node.id()), "a term has two leaders");
            count(Reached.THREE_VOTERS, node.members().getVotersCount() == IDS.size());
            count(Reached.JOINT_PHASE, node.members().getVotersOutgoingCount() > 0);
            checkLease(node);
        }
    }

    private void checkLease(TestNode leader) {
        LeaseRounds rounds = leader.raw().lease();
        Map.Entry<Long, Long> confirmed = roundsOf(leader).floorEntry(rounds.confirmed());
        if (rounds.unlimited() || (rounds.confirmed() > 0 && confirmed != null && now < confirmed.getValue() + LEASE)) {
            for (TestNode other : nodes) {
                require(other.raw().commitIndex() <= leader.raw().commitIndex(), "a lease reads an old state");
                count(
                        Reached.LEASE_BESIDE_A_LATER_TERM,
                        other.raw().term() > leader.raw().term());
            }
        }
    }

    private void count(Reached what, boolean happened) {
        reached.merge(what, happened ? 1L : 0L, Long::sum);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError("seed " + seed + ", step " + now + ": " + otherwise + "\n" + record
                    + nodes.stream().map(node -> "\n" + node.raw().status()).toList());
        }
    }

    private TestNode anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private TestNode node(String id) {
        return nodes.get(IDS.indexOf(id));
    }
}
