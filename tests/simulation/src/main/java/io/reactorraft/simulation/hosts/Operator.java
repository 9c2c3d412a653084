package io.reactorraft.simulation.hosts;

import io.reactorraft.Member;
import io.reactorraft.Membership;
import io.reactorraft.RaftException;
import io.reactorraft.internal.state.StoreFolder;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Does what the manual says in order to replace a machine or a shard. Repeats a step that has failed, or met a crash. */
final class Operator {
    private static final int ATTEMPTS = 30;

    private final Scene scene;
    private final SimulatedWorld world;

    Operator(Scene scene) {
        this.scene = scene;
        this.world = scene.world;
    }

    /** The machine has died, and another one with an empty disk takes its place. It is not started yet. */
    void replaceMachine(Host host) {
        scene.count(Reached.REPLACED_MACHINE);
        host.loseDisk();
        for (Group group : scene.groupsOf(host)) {
            String dataId = dataId(group, host);
            change(group, "replace " + host.id, members -> members.replace(host.id, dataId));
            scene.rules.forgets(group, host, dataId);
        }
    }

    /** The group gives the shard up. The host then deletes it, and lets it rejoin. */
    void returnShard(Group group, Host host) {
        String dataId = dataId(group, host);
        Shard shard = Objects.requireNonNull(host.shard(group));
        shard.mayEnd = true;
        host.stopped.add(group);
        if (world.percent(50)) {
            scene.count(Reached.SHARD_REPLACED);
            change(group, "replace " + host.id, members -> members.replace(host.id, dataId));
        } else {
            scene.count(Reached.SHARD_REMOVED_AND_ADDED);
            change(group, "remove " + host.id, members -> members.remove(host.id, dataId));
            change(
                    group,
                    "add " + host.id,
                    members -> members.add(host.member())
                            .onErrorResume(
                                    RaftException.OutcomeUnknown.class, waitsForTheMember -> Mono.just(List.of())));
        }
        scene.completes(10_000, shard.node.stop());
        scene.mishaps.pass(Step.NODE_STOPPED, host, group);
        scene.rules.forgets(group, host, dataId);
        repeat("delete " + shard, () -> delete(group, host));
        repeat("let " + shard + " rejoin", () -> rejoin(group, host));
        host.stopped.remove(group);
        if (host.isUp() && !world.hasEnded()) {
            host.start(group);
        }
    }

    private static String dataId(Group group, Host host) {
        return group.running().get(0).node.membership().dataId(host.id);
    }

    private void change(Group group, String what, Function<Membership, Mono<List<Member>>> change) {
        repeat(
                what + " in " + group.id,
                () -> group.leader()
                        .filter(leader -> scene.completes(12_000, change.apply(leader.node.membership())))
                        .isPresent());
    }

    /** The steps of {@code RaftHost.delete}. */
    private boolean delete(Group group, Host host) {
        return open(host)
                && step(Step.LOG_DELETED, group, host, host.log().delete(group.id))
                && step(Step.SNAPSHOTS_DELETED, group, host, host.snapshots().delete(group.id))
                && step(Step.STORE_DELETED, group, host, Mono.fromCallable(() -> {
                    new StoreFolder(host.disk().path, group.id).delete();
                    return host.disk().stores.remove(group);
                }));
    }

    private boolean rejoin(Group group, Host host) {
        return open(host) && step(Step.REJOIN_RECORDED, group, host, host.log().rejoin(group.id));
    }

    private boolean open(Host host) {
        Path path = host.disk().path;
        return host.isUp()
                && scene.completes(
                        1_000,
                        host.log()
                                .open(path, Host.CLUSTER, host.id)
                                .flatMap(owner -> host.snapshots().open(path, owner, host.log())))
                && host.isUp();
    }

    private boolean step(Step step, Group group, Host host, Mono<?> work) {
        SimulatedProcess process = host.process();
        if (scene.completes(1_000, work) && process.isRunning()) {
            scene.mishaps.pass(step, host, group);
            return process.isRunning();
        }
        return false;
    }

    private void repeat(String what, BooleanSupplier attempt) {
        world.tell("the operator", () -> "tries to " + what);
        for (int left = ATTEMPTS; !world.hasEnded() && !attempt.getAsBoolean(); left--) {
            if (left == 0) {
                world.violation("the operator cannot " + what);
            }
            scene.pass(1_000);
        }
    }
}
