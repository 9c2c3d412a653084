package io.reactorraft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DelayedMessagesTest {
    private static final Duration SOON = DelayedMessages.MAX_TIMEOUT.plusMillis(5);

    private final List<Message> sent = new ArrayList<>();

    @Test
    void aReadAsksAMajorityAndTheOthersOnlyIfThatDoesNotAnswer() {
        VirtualCluster cluster = new VirtualCluster(81, 5).started();
        cluster.pass(Duration.ofSeconds(2));
        record(cluster, Set.of());
        assertThat(read(cluster).done()).isTrue();
        Set<String> first = asked();
        assertThat(first).hasSize(2);

        record(cluster, first);
        Told<Integer> slow = read(cluster);
        assertThat(slow.done()).isFalse();
        cluster.pass(SOON);
        assertThat(slow.done()).as("the others have answered").isTrue();

        record(cluster, first);
        assertThat(read(cluster).done()).isTrue();
        assertThat(asked()).as("who was slow is asked last").hasSize(2).doesNotContainAnyElementsOf(first);
    }

    @Test
    void whicheverVotersAreDownReadsSoonWaitForThemNoMore() {
        VirtualCluster cluster = new VirtualCluster(83, 5).started();
        cluster.pass(Duration.ofSeconds(2));
        List<String> others = new ArrayList<>(List.of("n1", "n2", "n3", "n4", "n5"));
        others.remove(cluster.leader());
        for (int one = 0; one < others.size(); one++) {
            for (int other = 0; other < one; other++) {
                Set<String> down = Set.of(others.get(one), others.get(other));
                record(cluster, down);
                read(cluster);
                cluster.pass(SOON);
                read(cluster);
                cluster.pass(SOON);
                assertThat(read(cluster).done()).as("without " + down).isTrue();
            }
        }
    }

    /** Nothing is sent to it once the leader has applied that. */
    @Test
    void aMemberIsToldOfItsRemovalAtOnce() {
        VirtualCluster cluster = new VirtualCluster(84, 3).started();
        cluster.pass(Duration.ofSeconds(2));
        record(cluster, Set.of());
        String gone = cluster.follower();
        RaftNode<String, Long> leader = cluster.node(cluster.leader());
        var _ = Told.of(leader.membership().remove(gone));
        while (leader.membership().members().size() == 3) {
            cluster.pass(Duration.ofMillis(1));
        }
        long removal = sent.stream()
                .flatMap(message -> message.getEntriesList().stream())
                .filter(entry -> entry.getType() == EntryType.ENTRY_CONF_CHANGE_V2)
                .mapToLong(Entry::getIndex)
                .max()
                .orElseThrow();
        assertThat(sent)
                .anyMatch(message -> message.getTo().equals(gone)
                        && message.getType() == MessageType.MSG_APPEND
                        && message.getCommit() >= removal);
    }

    @Test
    void aCommitIndexIsToldByTheNextAppendOrALittleLater() {
        VirtualCluster cluster = new VirtualCluster(82, 3).started();
        cluster.pass(Duration.ofSeconds(2));
        record(cluster, Set.of());
        String leader = cluster.leader();
        for (String command : List.of("a", "b")) {
            Told<Applied<Long>> written = Told.of(cluster.node(leader).propose(command));
            cluster.pass(Duration.ofMillis(3));
            assertThat(written.done()).isTrue();
        }
        assertThat(commitsToldAlone()).isZero();
        assertThat(cluster.applied(cluster.follower())).containsExactly("a");
        cluster.pass(SOON);
        assertThat(commitsToldAlone()).as("to each follower").isEqualTo(2);
        assertThat(cluster.applied(cluster.follower())).containsExactly("a", "b");
    }

    @Test
    void aCommitIndexThatAStateMachineAwaitsIsToldAtOnce() {
        VirtualCluster cluster = new VirtualCluster(82, 3).started();
        cluster.pass(Duration.ofSeconds(2));
        String leader = cluster.leader();
        cluster.machine(leader).awaitedIndex = cluster.node(leader).status().commitIndex() + 1;

        var _ = Told.of(cluster.node(leader).propose("a"));
        cluster.pass(Duration.ofMillis(4));

        assertThat(cluster.applied(cluster.follower())).containsExactly("a");
    }

    private static Told<Integer> read(VirtualCluster cluster) {
        Told<Integer> told = Told.of(cluster.node(cluster.leader()).read(() -> 1));
        cluster.pass(Duration.ofMillis(3));
        return told;
    }

    /** Notes what is sent from now on; nothing reaches {@code deaf}. */
    private void record(VirtualCluster cluster, Set<String> deaf) {
        cluster.pass(SOON); // nothing is held any more
        sent.clear();
        cluster.network.lose(message -> {
            sent.add(message);
            return deaf.contains(message.getTo());
        });
    }

    private Set<String> asked() {
        Set<String> asked = new LinkedHashSet<>();
        sent.stream()
                .filter(message -> message.getType() == MessageType.MSG_HEARTBEAT)
                .filter(message -> !message.getContext().isEmpty())
                .forEach(message -> asked.add(message.getTo()));
        return asked;
    }

    private long commitsToldAlone() {
        return sent.stream()
                .filter(message -> message.getType() == MessageType.MSG_APPEND && message.getEntriesCount() == 0)
                .count();
    }
}
