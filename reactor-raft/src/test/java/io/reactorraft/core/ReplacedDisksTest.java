package io.reactorraft.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MembershipChange;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.replicated.Roster;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A replaced disk never counts, although no handshake keeps it out. Several processes run under one id at once: the recorded one, the ones
 * before it, and emptied ones that nobody has let in. Each message reaches any of them.
 */
class ReplacedDisksTest {
    private static final int STEPS = 1_200;

    private final Map<String, Integer> reached = new TreeMap<>();

    @Test
    @Tag("slow")
    void onlyRecordedDisksMakeAMajority() {
        explore(200);
    }

    @Test
    @Tag("campaign")
    void alsoInManySeeds() {
        explore(3_000);
    }

    private void explore(int seeds) {
        for (int seed = 1; seed <= seeds; seed++) {
            new Run(seed).run();
        }

        assertThat(reached)
                .containsOnlyKeys(
                        "election",
                        "commit",
                        "successor",
                        "snapshot",
                        "vote of a stranger",
                        "acknowledgement of a stranger")
                .allSatisfy((what, count) -> assertThat(count).as(what).isGreaterThan(seeds / 3));
    }

    @Test
    void untilItsDiskIsRecordedAMemberMayHaveAnyThatIsUnused() {
        ByteString used = ByteString.copyFromUtf8("used");
        Disks disks = Disks.of(GroupState.newBuilder()
                .addMembers(Member.newBuilder().setId("n1"))
                .addDataIds(used)
                .build());

        assertThat(disks.isOf("n1", ByteString.copyFromUtf8("fresh"))).isTrue();
        assertThat(disks.isOf("n1", used)).isFalse();
    }

    /** Its commit index rests on another disk's log, and would commit an entry of this one that no leader has compared. */
    @Test
    void aHeartbeatForAnotherDiskIsRefused() {
        TestNode node = new TestNode("n1", PaperNodes.THREE, config -> config.dataId(ByteString.copyFromUtf8("old")));
        Message.Builder heartbeat = Message.newBuilder()
                .setType(MessageType.MSG_HEARTBEAT)
                .setFrom("n2")
                .setTerm(1);

        assertThat(node.raw()
                        .step(heartbeat
                                .setRecordedDataId(ByteString.copyFromUtf8("new"))
                                .build()))
                .isEqualTo(StepOutcome.REFUSED);
        assertThat(node.raw()
                        .step(heartbeat
                                .setRecordedDataId(ByteString.copyFromUtf8("old"))
                                .build()))
                .isEqualTo(StepOutcome.TAKEN);
    }

    @Test
    void theDisksOfASnapshotOutlastAChangeThatItHasOvertaken() {
        TestNode node = new TestNode("n1", PaperNodes.THREE, config -> config);
        ByteString recorded = ByteString.copyFromUtf8("recorded");
        SnapshotMetadata snapshot = MemoryLog.snapshotAt(9, 1, node.members()).toBuilder()
                .setGroup(GroupState.newBuilder()
                        .addMembers(Member.newBuilder().setId("n3").setDataId(recorded)))
                .build();
        node.raw()
                .step(Message.newBuilder()
                        .setType(MessageType.MSG_SNAPSHOT)
                        .setFrom("n2")
                        .setTerm(1)
                        .setSnapshot(snapshot)
                        .build());
        node.raw().applyDisks(5, Disks.UNRECORDED);
        Message.Builder vote = Message.newBuilder()
                .setType(MessageType.MSG_VOTE_RESPONSE)
                .setFrom("n3")
                .setTerm(1);

        assertThat(node.raw()
                        .step(vote.setFromDataId(ByteString.copyFromUtf8("former"))
                                .build()))
                .isEqualTo(StepOutcome.REFUSED);
        assertThat(node.raw().step(vote.setFromDataId(recorded).build())).isEqualTo(StepOutcome.TAKEN);
    }

    private void count(String what) {
        reached.merge(what, 1, Integer::sum);
    }

    private record Sent(Message message, Run.Node sender) {}

    private final class Run {
        private final int seed;
        private final Random random;
        private final List<String> ids;
        private final List<Node> processes = new ArrayList<>();
        private final List<Sent> network = new ArrayList<>();
        private final Map<Long, Long> committedTerms = new HashMap<>();

        Run(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
            this.ids = IntStream.rangeClosed(1, 3 + seed % 3)
                    .mapToObj(n -> "n" + n)
                    .toList();
            GroupState.Builder group = GroupState.newBuilder();
            ids.stream()
                    .map(this::spawn)
                    .forEach(each -> group.addMembers(each.member).addDataIds(each.member.getDataId()));
            SnapshotMetadata first =
                    MemoryLog.snapshotAt(
                                    1,
                                    1,
                                    ConfState.newBuilder().addAllVoters(ids).build())
                            .toBuilder()
                            .setGroup(group)
                            .build();
            for (Node founder : processes) {
                founder.log.install(first);
                founder.log.hardState(
                        HardState.newBuilder().setTerm(1).setCommit(1).build());
                founder.start();
            }
        }

        private Node spawn(String id) {
            Node process = new Node(Member.newBuilder()
                    .setId(id)
                    .setDataId(ByteString.copyFromUtf8("disk " + processes.size()))
                    .build());
            processes.add(process);
            return process;
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                int choice = random.nextInt(1_000);
                Node process = any(processes);
                if (choice < 750 && !network.isEmpty()) {
                    deliver(network.remove(random.nextInt(Math.min(network.size(), 8))));
                } else if (choice < 960) {
                    processes.forEach(each -> each.turn(each::applySome));
                    processes.stream().filter(Node::leads).toList().forEach(this::lead);
                } else if (choice < 980) {
                    boolean isNeeded = processes.stream().noneMatch(Node::leads);
                    process.turn(isNeeded || choice < 964 ? process.core::campaign : process.core::tick);
                } else if (choice < 994) {
                    process.compact();
                } else if (choice < 998) {
                    process.start();
                } else {
                    spawn(any(ids));
                }
            }
        }

        /** A leader sends heartbeats and takes commands. It removes a voter, and adds that id again with a new disk. */
        private void lead(Node leader) {
            if (network.size() > 12) {
                return;
            }
            leader.turn(leader.core::tick);
            if (leader.core.appliedIndex() < leader.core.lastIndex() || !leader.leads()) {
                return;
            }
            Optional<String> missing = ids.stream()
                    .filter(id -> !leader.roster.members().containsKey(id))
                    .findFirst();
            if (random.nextInt(3) == 0) {
                leader.turn(() -> leader.core.propose(List.of(ByteString.copyFromUtf8("command"))));
            } else if (missing.isPresent()) {
                count("successor");
                leader.change(ConfChangeType.ADD_VOTER, spawn(missing.get()).member);
            } else {
                leader.change(
                        ConfChangeType.REMOVE_NODE,
                        Objects.requireNonNull(leader.roster.members().get(any(ids))));
            }
        }

        private void deliver(Sent sent) {
            Message message = sent.message.toBuilder()
                    .setFromDataId(sent.sender.member.getDataId())
                    .build();
            List<Node> named = processes.stream()
                    .filter(each -> each.id.equals(message.getTo()))
                    .toList();
            for (Node receiver : named) {
                if (random.nextInt(10) > 0) {
                    if (!message.getReject()
                            && receiver.roster.members().containsKey(message.getFrom())
                            && !receiver.records(sent.sender)) {
                        countStranger(message.getType(), receiver.core.role());
                    }
                    receiver.turn(() -> receiver.core.step(message));
                }
            }
            if (message.getType() == MessageType.MSG_SNAPSHOT) {
                sent.sender.turn(() -> sent.sender.core.reportSnapshot(message.getTo(), true));
            }
        }

        private void countStranger(MessageType type, RaftRole role) {
            if (type == MessageType.MSG_VOTE_RESPONSE && role == RaftRole.CANDIDATE) {
                count("vote of a stranger");
            } else if (type == MessageType.MSG_APPEND_RESPONSE && role == RaftRole.LEADER) {
                count("acknowledgement of a stranger");
            }
        }

        /** A core on a disk of its own, whose writes are durable at once. */
        private final class Node {
            private final Member member;
            private final String id;
            private final MemoryLog log = new MemoryLog();
            private final Queue<ApplyBatch> toApply = new ArrayDeque<>();
            private final Map<Long, String> votes = new HashMap<>();
            private final Map<Long, Long> acknowledged = new HashMap<>();
            private Roster roster = Roster.EMPTY;
            private RawNode core;

            Node(Member member) {
                this.member = member;
                this.id = member.getId();
                start();
            }

            void start() {
                SnapshotMetadata base = log.base();
                roster = Roster.of(base.getConfState(), base.getGroup());
                toApply.clear();
                CoreConfig config = CoreConfig.builder(id)
                        .seed(random.nextLong())
                        .preVote(seed % 2 == 0)
                        .checkQuorum(false)
                        .dataId(member.getDataId())
                        .disks(Disks.of(base.getGroup()))
                        .build();
                core = new RawNode(config, log, log.hardState(), base.getConfState(), base.getIndex());
            }

            boolean leads() {
                return core.role() == RaftRole.LEADER;
            }

            boolean records(Node other) {
                Member recorded = roster.members().get(other.id);
                return recorded != null && recorded.getDataId().equals(other.member.getDataId());
            }

            void change(ConfChangeType type, Member changed) {
                turn(() -> core.proposeConfChange(ConfChangeV2.newBuilder()
                        .addChanges(ConfStates.single(type, changed.getId()))
                        .setContext(MembershipChange.newBuilder()
                                .addMembers(changed)
                                .build()
                                .toByteString())
                        .build()));
            }

            /** Something happens to the core, which then writes and sends. */
            void turn(Runnable event) {
                decide(event);
                while (core.hasReady()) {
                    Ready ready = core.ready();
                    ready.messages().forEach(message -> network.add(new Sent(message, this)));
                    Optional.ofNullable(ready.committed()).ifPresent(toApply::add);
                    Optional.ofNullable(ready.write()).ifPresent(this::write);
                }
                if (!core.takeSnapshotWishes().isEmpty()) {
                    compact();
                }
            }

            private void decide(Runnable event) {
                boolean led = leads();
                long commit = core.commitIndex();
                event.run();
                long term = core.term();
                if (leads() && !led) {
                    count("election");
                    requireMajority("elected", voter -> id.equals(voter.votes.get(term)));
                    assertThat(records(this))
                            .as("seed %d: the leader %s is recorded", seed, id)
                            .isTrue();
                }
                if (leads() && core.commitIndex() > commit) {
                    count("commit");
                    requireMajority(
                            "commits", voter -> voter.acknowledged.getOrDefault(term, 0L) >= core.commitIndex());
                }
            }

            private void requireMajority(String what, Predicate<Node> agrees) {
                if (processes.stream().filter(this::records).filter(agrees).count()
                        <= roster.members().size() / 2) {
                    throw new AssertionError(
                            "seed " + seed + ": " + id + " " + what + " without a majority of recorded disks");
                }
            }

            private void write(Write write) {
                SnapshotMetadata snapshot = write.snapshot();
                if (snapshot != null) {
                    count("snapshot");
                    log.install(snapshot);
                    roster = Roster.of(snapshot.getConfState(), snapshot.getGroup());
                }
                Optional.ofNullable(write.hardState()).ifPresent(log::hardState);
                log.append(write.entries());
                votes.put(log.hardState().getTerm(), log.hardState().getVote());
                for (Message message : write.releases()) {
                    if (message.getType() == MessageType.MSG_APPEND_RESPONSE && !message.getReject()) {
                        acknowledged.merge(message.getTerm(), message.getIndex(), Math::max);
                    }
                    if (message.getTo().equals(id)) {
                        decide(() -> core.step(message));
                    } else {
                        network.add(new Sent(message, this));
                    }
                }
                core.written(write.number());
            }

            void applySome() {
                ApplyBatch batch = random.nextBoolean() ? toApply.poll() : null;
                if (batch == null) {
                    return;
                }
                if (batch.last() > core.restoredIndex()) {
                    log.read(batch.first(), batch.last() + 1, 0).forEach(this::apply);
                }
                core.applied(batch.last());
            }

            private void apply(Entry entry) {
                long term = committedTerms.computeIfAbsent(entry.getIndex(), first -> entry.getTerm());
                if (term != entry.getTerm()) {
                    throw new AssertionError("seed " + seed + ": two entries are committed at " + entry.getIndex());
                }
                if (entry.getType() != EntryType.ENTRY_NORMAL) {
                    roster = roster.after(entry);
                    core.applyDisks(entry.getIndex(), roster.disks());
                    core.applyConfChange(entry.getIndex(), Objects.requireNonNull(SeatChange.read(entry)));
                }
            }

            void compact() {
                long index = core.appliedIndex();
                if (index >= log.firstIndex()) {
                    GroupState.Builder group = GroupState.newBuilder();
                    roster.into(group);
                    log.compact(MemoryLog.snapshotAt(index, log.term(index), roster.confState()).toBuilder()
                            .setGroup(group)
                            .build());
                }
            }
        }
    }
}
