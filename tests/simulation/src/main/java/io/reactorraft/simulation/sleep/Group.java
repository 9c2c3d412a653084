package io.reactorraft.simulation.sleep;

import io.reactorraft.Alarm;
import io.reactorraft.Leadership;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.simulation.replicas.Goal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The members of one group, and what has to hold of them at all times. Bounds are in election timeouts of the group. */
final class Group {
    private static final RaftConfig CONFIG =
            RaftConfig.defaults().withRequestTimeout(Duration.ofSeconds(4)).withSlowApply(Duration.ofSeconds(6));

    final Kind kind;
    final Map<Host, Member> members = new LinkedHashMap<>();

    /** The member with a priority. */
    @Nullable
    Host preferred;

    Consumer<Shard> whenReady = shard -> {};
    long acknowledgedCount;
    long changesOfSleep;

    private final Scene scene;
    private final List<Member> founders;
    private final RaftConfig config;
    private final Map<Long, Long> commands = new HashMap<>();

    /** A run has at most one group of each kind. */
    enum Kind {
        COORDINATION,
        ON_ALL_HOSTS,
        SOLE_VOTER,
        LONGER_TIMEOUTS,
        LEASE_READS,
        MEMBER_WITHOUT_A_HOST,
        MEMBER_WITH_ANOTHER_HEARTBEAT
    }

    Group(Kind kind, List<Host> hosts, Scene scene) {
        this.kind = kind;
        this.scene = scene;
        hosts.forEach(host -> members.put(host, host.voter()));
        this.founders = List.copyOf(members.values());
        this.config = kind == Kind.LONGER_TIMEOUTS
                ? CONFIG.withTimeouts(Duration.ofMillis(200), Duration.ofSeconds(2))
                : CONFIG.withLeaseReads(kind == Kind.LEASE_READS);
    }

    boolean maySleep() {
        return kind.compareTo(Kind.LEASE_READS) < 0;
    }

    /** Whether the group is of this kind, and the host has the member that differs from the others. */
    boolean isOdd(Host host, Kind odd) {
        return kind == odd && founders.get(0).id().equals(host.id);
    }

    NodeSettings settings(Host host) {
        boolean isFounder = founders.contains(host.voter());
        return new NodeSettings(
                "simulated",
                Goal.inWords(kind.name()).replace(' ', '-'),
                host.voter(),
                host.process.address(),
                isFounder ? founders : List.of(),
                Set.of(),
                Path.of("simulated", host.id),
                isOdd(host, Kind.MEMBER_WITH_ANOTHER_HEARTBEAT)
                        ? config.withHeartbeatInterval(Duration.ofMillis(250))
                        : config,
                isFounder ? List.of() : founders.stream().map(Member::address).toList(),
                null,
                0,
                host == preferred ? 1 : 0,
                null);
    }

    long millis(double timeouts) {
        return (long) (timeouts * config.electionTimeout().toMillis());
    }

    List<Shard> shards() {
        List<Shard> shards = new ArrayList<>();
        for (Host host : members.keySet()) {
            Shard shard = host.shards.get(this);
            if (shard != null) {
                shards.add(shard);
            }
        }
        return shards;
    }

    /** The member that leads, and that a majority follows. */
    @Nullable
    Shard leader() {
        List<Shard> shards = shards();
        for (Shard shard : shards) {
            if (shard.runs()
                    && shard.leadership().leading()
                    && isMajority(shards, other -> follows(other, shard) && other.host.isLinkedTo(shard.host))) {
                return shard;
            }
        }
        return null;
    }

    private static boolean follows(Shard shard, Shard leader) {
        Leadership shown = shard.leadership();
        return shown.term() == leader.leadership().term() && leader.host.id.equals(shown.leaderId());
    }

    boolean isMajority(List<Shard> shards, Predicate<Shard> counts) {
        int lead = 0;
        for (Member member : members.values()) {
            lead -= member.learner() ? 0 : 1;
        }
        for (Shard shard : shards) {
            lead += shard.runs()
                            && !Objects.requireNonNull(members.get(shard.host)).learner()
                            && counts.test(shard)
                    ? 2
                    : 0;
        }
        return lead > 0;
    }

    /** Whether a majority is healthy, and each of its members hears each other one. */
    private boolean hasConnectedMajority(List<Shard> shards) {
        List<Shard> healthy = shards.stream()
                .filter(each -> !each.mayEnd && !each.host.isStalled && !each.host.isFull)
                .toList();
        return IntStream.range(1, 1 << healthy.size())
                .mapToObj(bits -> healthy.stream()
                        .filter(each -> ((bits >> healthy.indexOf(each)) & 1) == 1)
                        .toList())
                .anyMatch(some -> isMajority(some, one -> true)
                        && some.stream()
                                .allMatch(one -> some.stream().allMatch(other -> one.host.isLinkedTo(other.host))));
    }

    /** The command with this number has to be the same for all replicas and for its client. */
    void requireCommand(long number, long command) {
        if (commands.computeIfAbsent(number, first -> command) != command) {
            scene.world.violation(kind + " has two commands with the number " + number);
        }
    }

    void look() {
        List<Shard> shards = shards();
        shards.forEach(shard -> shard.status = shard.node.status());
        Shard leader = leader();
        if (leader == null && hasConnectedMajority(shards)) {
            scene.limit(kind, "has a connected majority and no leader", millis(5));
        }
        for (Shard shard : shards) {
            if (shard.runs()) {
                lookAtRequestsAndDisk(shard);
                if (shard != leader && shard.leadership().leading()) {
                    lookAtLeader(shard, shards);
                }
                if (shard.isAsleep()) {
                    lookAtSleeper(shard, shards);
                }
            }
        }
    }

    private void lookAtRequestsAndDisk(Shard shard) {
        for (String request : shard.requests) {
            scene.limit(
                    shard,
                    "gives no outcome for " + request,
                    config.requestTimeout().toMillis() + millis(1));
        }
        if (shard.host.isFull && !shard.shows(Alarm.Kind.DISK_FULL)) {
            scene.limit(shard, "has a full disk and no alarm", millis(2));
        }
    }

    /** A sleeping leader that hears its followers learns only from them that they do not hear it, and then waits for their answers. */
    private void lookAtLeader(Shard shard, List<Shard> shards) {
        if (!isMajority(shards, other -> shard.host.hears(other.host))) {
            scene.limit(shard, "leads although it hears no majority", millis(2.4));
        }
        if (!isMajority(shards, other -> shard.host.isLinkedTo(other.host))) {
            scene.limit(shard, "leads although no majority answers", millis(3.3));
        }
    }

    /** Followers need not hear each other. A minority to which the leader has no connection may be in any state. */
    private void lookAtSleeper(Shard shard, List<Shard> shards) {
        Host leader = scene.host(Objects.requireNonNullElse(shard.leadership().leaderId(), shard.host.id));
        Predicate<Shard> isFit =
                each -> each.runs() && !each.host.hasStuckLoop() && !each.host.isFull && each.host.isLinkedTo(leader);
        boolean areAllFit = leader.shards.containsKey(this) && isFit.test(shard) && isMajority(shards, isFit);
        for (Host host : members.keySet()) {
            Shard each = host.shards.get(this);
            areAllFit = areAllFit
                    && ((each != null && isFit.test(each)) || leader.lacksConnectionTo(host, shard.node.groupId()));
        }
        if (!maySleep() && !leader.lacksConnectionTo(scene.host(founders.get(0).id()), shard.node.groupId())) {
            scene.limit(shard, "sleeps in a group that has to stay awake while its odd member is there", millis(2));
        }
        if (!areAllFit) {
            scene.limit(shard, "sleeps although a member is missing or unfit", millis(4));
        }
        if (shard.host.process.nanoTime() - shard.status.takenNanos() > TimeUnit.MILLISECONDS.toNanos(millis(1))) {
            scene.limit(shard, "shows an old status", millis(1));
        }
    }

    /** What keeps the group from being at rest; null: all members follow the right leader, have every write, and sleep if they may. */
    @Nullable
    String lack() {
        Shard leader = leader();
        if (leader == null || shards().size() < members.size() || (preferred != null && leader.host != preferred)) {
            return kind + " lacks a member, a leader, or its preferred leader";
        }
        for (Shard shard : shards()) {
            if (!follows(shard, leader) || !shard.hasAllWrites() || !shard.requests.isEmpty()) {
                return shard + " lacks its leader, an outcome, or a write in its state, watch or stream";
            }
            if (shard.isAsleep() != maySleep()) {
                return shard + " does not fall asleep; it shows " + shard.status.alarms();
            }
        }
        return null;
    }

    long term() {
        return shards().stream()
                .mapToLong(shard -> shard.leadership().term())
                .max()
                .orElse(0);
    }
}
