package io.reactorraft.benchmarks.compare;

import io.reactorraft.RaftException;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.benchmarks.load.GroupMember;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.spi.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Flux;

/** A host with default settings, which has the higher priority in its third of the groups. */
public final class RaftGroups implements GroupMember {
    private final RaftHost host;
    private final List<CountingMachine> machines = new ArrayList<>();
    private final List<RaftNode<byte[], Long>> nodes = new ArrayList<>();
    private final Set<String> asleep = ConcurrentHashMap.newKeySet();

    public RaftGroups(Place place) {
        host = RaftHost.builder(Place.id(place.index()))
                .dataDir(place.data())
                .members(RaftWrites.members(place))
                .metrics((metric, groupId, peerId, value) -> noteSleep(metric, groupId, value))
                .build();
        for (int group = 0; group < GroupMember.count(); group++) {
            CountingMachine machine = new CountingMachine();
            machines.add(machine);
            nodes.add(host.group(id(group), machine)
                    .leaderPriority(GroupMember.preferredLeader(group) == place.index() ? 1 : 0)
                    .build());
        }
        Flux.fromIterable(nodes).flatMap(RaftNode::start).blockLast();
    }

    @Override
    public boolean leadsGroup(int group) {
        return nodes.get(group).status().leadership().leading();
    }

    @Override
    public CompletionStage<?> write(int group, byte[] command) {
        return nodes.get(group).propose(command).toFuture();
    }

    /** A linearizable read. */
    @Override
    public CompletionStage<Long> applied(int group) {
        return nodes.get(group).read(machines.get(group)::count).toFuture();
    }

    @Override
    public void handOver(int group) {
        nodes.get(group)
                .transferLeadership(Place.id(GroupMember.preferredLeader(group)))
                .onErrorComplete(RaftException.class)
                .subscribe();
    }

    @Override
    public long term(int group) {
        return nodes.get(group).status().leadership().term();
    }

    @Override
    public boolean isAsleep(int group) {
        return asleep.contains(id(group));
    }

    @Override
    public void awaitReady() {
        Flux.fromIterable(nodes).flatMap(RaftNode::ready).blockLast();
    }

    @Override
    public void stop() {
        host.stop().block();
    }

    private void noteSleep(Metric metric, String groupId, long value) {
        if (metric == Metric.ASLEEP) {
            if (value == 1) {
                asleep.add(groupId);
            } else {
                asleep.remove(groupId);
            }
        }
    }

    private static String id(int group) {
        return "group-" + group;
    }
}
