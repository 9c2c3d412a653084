package io.reactorraft.simulation.hosts;

import io.reactorraft.Applied;
import io.reactorraft.Membership;
import io.reactorraft.proto.Message;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One group, with a client that writes to its leader. It checks what must hold in any Raft group. */
final class Group {
    private static final int BUSY_COMMAND_BYTES = 160 << 10;

    final String id;

    /** What the store takes on a disk. 0: the state machine is an ordinary one. */
    final long storeBytes;

    /** Of a snapshot. Some stores are compressed, so that their snapshots are larger than they are. */
    final int pages;

    final List<Host> hosts;

    private final Scene scene;
    private final SimulatedWorld world;
    private final Map<Long, Long> hashByIndex = new HashMap<>();
    private final Map<Long, String> leaderByTerm = new HashMap<>();
    private final Map<String, String> votes = new HashMap<>();
    private long commands;
    private long writtenBytes;
    private long acknowledgedIndex;
    private boolean isWriting;

    Group(String id, long storeBytes, List<Host> hosts, Scene scene) {
        this.id = id;
        this.storeBytes = storeBytes;
        this.hosts = List.copyOf(hosts);
        this.scene = scene;
        this.world = scene.world;
        this.pages = (int) Math.max(2, storeBytes / Chain.PAGE_BYTES * (world.percent(15) ? 2 : 1));
    }

    List<Shard> running() {
        return hosts.stream()
                .map(host -> host.shard(this))
                .filter(Objects::nonNull)
                .toList();
    }

    Optional<Shard> leader() {
        return running().stream()
                .filter(shard -> shard.status().leadership().leading())
                .max(Comparator.comparingLong(
                        shard -> shard.status().leadership().term()));
    }

    /** Of all commands that the client has proposed. */
    long writtenBytes() {
        return writtenBytes;
    }

    void beginToWrite() {
        isWriting = true;
        write();
    }

    void stopWriting() {
        isWriting = false;
    }

    private void write() {
        if (!isWriting) {
            return;
        }
        boolean isBusy = id.equals("busy");
        leader().ifPresent(leader -> {
            ByteBuffer command =
                    ByteBuffer.allocate(isBusy ? BUSY_COMMAND_BYTES : 100).putLong(0, ++commands);
            writtenBytes += command.remaining();
            leader.node.propose(command).subscribe(this::acknowledged, unknown -> {});
        });
        scene.after(isBusy ? world.between(150, 350) : world.between(500, 4_000), this::write);
    }

    private void acknowledged(Applied<Long> write) {
        scene.count(Reached.ACKNOWLEDGED_WRITE);
        acknowledgedIndex = Math.max(acknowledgedIndex, write.index());
        requireState("the client of " + id, write.index(), write.result());
    }

    /** The hash covers all commands up to the index. So a write that is lost shows in every later state. */
    void requireState(String whose, long index, long hash) {
        Long known = hashByIndex.putIfAbsent(index, hash);
        if (known != null && known != hash) {
            world.violation(whose + " has another state at index " + index + " than a replica had before");
        }
    }

    /** A member has been given this message by its transport. */
    void heard(Message message) {
        long term = message.getTerm();
        switch (message.getType()) {
            case MSG_VOTE -> voted(message.getFrom(), term, message.getFrom());
            case MSG_VOTE_RESPONSE -> {
                if (!message.getReject()) {
                    scene.count(Reached.VOTE);
                    voted(message.getFrom(), term, message.getTo());
                }
            }
            case MSG_APPEND, MSG_HEARTBEAT, MSG_SNAPSHOT -> {
                String first = leaderByTerm.putIfAbsent(term, message.getFrom());
                if (first != null && !first.equals(message.getFrom())) {
                    world.violation(
                            id + " has two leaders in term " + term + ": " + first + " and " + message.getFrom());
                }
            }
            default -> {}
        }
    }

    private void voted(String voter, long term, String candidate) {
        String first = votes.putIfAbsent(voter + " " + term, candidate);
        if (first != null && !first.equals(candidate)) {
            world.violation(id + "/" + voter + " votes twice in term " + term + ": for " + first + " and " + candidate);
        }
    }

    /** What keeps the group from being whole; null: all members vote, follow one leader, and have every acknowledged write. */
    @Nullable
    String lack() {
        Shard leader = leader().orElse(null);
        if (leader == null || running().size() < hosts.size()) {
            return id + " has no leader, or a member does not run";
        }
        if (!leader.status().catchUps().isEmpty()) {
            return leader + " shows " + leader.status().catchUps() + " and "
                    + leader.status().alarms();
        }
        for (Shard shard : running()) {
            Membership known = shard.node.membership();
            if (!leader.host.id.equals(shard.status().leadership().leaderId())
                    || !hosts.stream().allMatch(host -> known.members().contains(host.member()))
                    || hosts.stream().anyMatch(host -> known.dataId(host.id).isEmpty())) {
                return shard + " has the members " + known.members() + " and "
                        + shard.status().leadership();
            }
            if (shard.chain.index < Math.max(1, acknowledgedIndex)) {
                return shard + " is at index " + shard.chain.index + ", and " + acknowledgedIndex
                        + " was acknowledged; it shows " + shard.status().alarms();
            }
        }
        return null;
    }
}
