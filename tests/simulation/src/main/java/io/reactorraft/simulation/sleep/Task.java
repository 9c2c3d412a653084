package io.reactorraft.simulation.sleep;

import io.reactorraft.Alarm;
import io.reactorraft.Consistency;
import io.reactorraft.Member;
import io.reactorraft.core.LogView;
import io.reactorraft.stream.Position;
import java.util.List;
import java.util.Objects;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** What an application or an operator does to a group that sleeps, while nothing else goes wrong. Each has its own time bound. */
enum Task {
    TRANSFER,
    TRANSFER_AFTER_WRITES,
    PRIORITY,
    CHANGE_OF_ROLE,
    NEW_OR_REMOVED_MEMBER,
    ABOUT_TO_STOP,
    LOST_REQUEST,
    LOST_APPEND,
    READ_AHEAD,
    BLOCKED_STATE_MACHINE,
    BLOCKED_SUBSCRIBER,
    LOG_NEAR_ITS_BUDGET,
    CLOSED_WATCH;

    /** Does nothing if the task does not suit this member. */
    void run(Shard shard) {
        Scene scene = shard.host.scene;
        Group group = shard.group;
        boolean isVoter = shard.host.voter().equals(group.members.get(shard.host));
        boolean suits = switch (this) {
            case TRANSFER, TRANSFER_AFTER_WRITES, PRIORITY ->
                isVoter && group.preferred == null && !shard.leadership().leading();
            case CHANGE_OF_ROLE ->
                shard.host != group.preferred && !shard.leadership().leading();
            case NEW_OR_REMOVED_MEMBER ->
                group.members.size() < scene.hosts.size()
                        ? group.kind != Group.Kind.ON_ALL_HOSTS
                        : group.members.size() > 3 && shard.host != group.preferred && isVoter;
            default -> true;
        };
        if (suits) {
            scene.tell(shard, "has the task " + this);
            scene.count(this);
            run(shard, group, scene);
        }
    }

    private void run(Shard shard, Group group, Scene scene) {
        switch (this) {
            case TRANSFER -> complete(shard, shard.node.transferLeadership(shard.host.id));
            case TRANSFER_AFTER_WRITES -> transferAfterWrites(shard, scene);
            case PRIORITY -> prefer(shard, group, scene);
            case CHANGE_OF_ROLE -> {
                Member voter = shard.host.voter();
                group.members.compute(
                        shard.host,
                        (host, now) -> voter.equals(now) ? Member.learner(voter.id(), voter.address()) : voter);
                complete(shard, shard.node.membership().reconcile(List.copyOf(group.members.values())));
            }
            case NEW_OR_REMOVED_MEMBER -> addOrRemove(shard, group, scene);
            case ABOUT_TO_STOP -> {
                shard.node.prepareToStop().subscribe(nothing -> {}, failure -> {});
                scene.require(shard, "does not wake before its stop", group.millis(0.5), () -> !shard.isAsleep());
                Fault.stop(shard).run();
            }
            case LOST_REQUEST -> loseRequest(shard, scene);
            case LOST_APPEND -> loseAppend(shard, group, scene);
            case READ_AHEAD -> {
                Position ahead = new Position(shard.history, shard.status.appliedIndex() + 1_000);
                shard.request("a read ahead of the log", shard.node.readAt(ahead, () -> 0), never -> {});
            }
            case BLOCKED_STATE_MACHINE ->
                block(shard, shard.apply, Alarm.Kind.SLOW_APPLY, () -> shard.read(Consistency.STALE));
            case BLOCKED_SUBSCRIBER ->
                block(
                        shard,
                        shard.signals,
                        Alarm.Kind.SUBSCRIBER_BLOCKS,
                        () -> shard.node.leadership().next().subscribe());
            case LOG_NEAR_ITS_BUDGET -> {
                long due = shard.status.appliedIndex();
                LogView log = shard.host.running().log().view(shard.node.groupId());
                shard.host.dueIndexes.put(shard.node.groupId(), due);
                scene.require(
                        shard,
                        "does not give up its part of the shared log",
                        group.millis(2),
                        () -> log.firstIndex() > due);
                shard.host.dueIndexes.clear();
            }
            case CLOSED_WATCH -> openAndCloseWatch(shard, group, scene);
        }
    }

    /** The leader hears no answer to a heartbeat meanwhile, and has to know all the same that its followers keep up. */
    private static void transferAfterWrites(Shard shard, Scene scene) {
        for (int i = 0; i < 3; i++) {
            shard.write();
            scene.pass(2_000);
        }
        Shard leader = Objects.requireNonNull(shard.group.leader());
        if (leader.status.peers().stream()
                .anyMatch(peer -> peer.succession() != null && peer.succession().obstacle() != null)) {
            leader.violation("takes a sleeping follower for unfit: " + leader.status.peers());
        }
        complete(shard, shard.node.transferLeadership(shard.host.id));
    }

    /** Nobody is told of the loss, so only the time that the write takes can wake the group. */
    private static void loseAppend(Shard shard, Group group, Scene scene) {
        Shard leader = Objects.requireNonNull(group.leader());
        long count = group.acknowledgedCount;
        leader.host.losesRequests = true;
        leader.write();
        scene.pass(100);
        leader.host.losesRequests = false;
        scene.require(
                shard,
                "does not get a write whose append was lost",
                group.millis(1),
                () -> group.acknowledgedCount > count && shard.hasAllWrites());
    }

    private static void prefer(Shard shard, Group group, Scene scene) {
        group.preferred = shard.host;
        Fault.stop(shard).run();
        scene.require(shard, "does not get the leadership for its priority", group.millis(21), () -> {
            Shard leader = group.leader();
            return leader != null && leader.host == shard.host;
        });
    }

    private static void loseRequest(Shard shard, Scene scene) {
        shard.host.losesRequests = !shard.leadership().leading();
        if (scene.world.percent(60)) {
            shard.write();
        } else {
            shard.read(Consistency.LINEARIZABLE);
        }
        scene.await(20_000, shard.requests::isEmpty);
        shard.host.losesRequests = false;
    }

    private static void openAndCloseWatch(Shard shard, Group group, Scene scene) {
        long before = shard.openStreams;
        Disposable watch = shard.node.watch(() -> 0).subscribe(value -> {}, stopped -> {});
        scene.require(shard, "does not count a new watch", group.millis(2), () -> shard.openStreams > before);
        scene.pass(scene.world.between(0, 8_000));
        watch.dispose();
        scene.require(shard, "does not count off a closed watch", group.millis(2), () -> shard.openStreams == before);
    }

    private static void addOrRemove(Shard shard, Group group, Scene scene) {
        Host newcomer = scene.hosts.stream()
                .filter(host -> !group.members.containsKey(host))
                .findFirst()
                .orElse(null);
        if (newcomer == null) {
            shard.mayEnd = true;
            Shard other = group.shards().stream()
                    .filter(each -> each != shard)
                    .findFirst()
                    .orElseThrow();
            complete(other, other.node.membership().remove(shard.host.id));
            group.members.remove(shard.host);
            scene.require(
                    shard,
                    "does not end after its removal",
                    group.millis(15),
                    () -> !shard.host.shards.containsKey(group));
        } else {
            Member learner = Member.learner(newcomer.id, newcomer.voter().address());
            newcomer.start(group);
            complete(shard, shard.node.membership().add(learner));
            group.members.put(newcomer, learner);
        }
    }

    private static void complete(Shard shard, Mono<?> change) {
        Disposable call =
                change.subscribe(done -> {}, failure -> shard.violation("fails in a transfer or a change: " + failure));
        shard.host.scene.require(
                shard, "does not carry out a transfer or a change", shard.group.millis(4), call::isDisposed);
    }

    /** Both alarms are due after 5 or 6 s. */
    private static void block(Shard shard, BlockableThread thread, Alarm.Kind alarm, Runnable work) {
        thread.block();
        work.run();
        Shard leader = Objects.requireNonNull(shard.group.leader());
        boolean hasWrites = thread == shard.signals && leader != shard && shard.host.scene.world.percent(50);
        shard.host.scene.require(shard, "does not raise the alarm " + alarm, 6_000 + shard.group.millis(2.5), () -> {
            if (hasWrites) { // They must not keep away the ticks that notice the block.
                leader.write();
            }
            return shard.shows(alarm);
        });
        shard.host.scene.require(
                shard, "does not wake for its alarm", shard.group.millis(0.5), () -> !shard.isAsleep());
        thread.release();
        shard.host.scene.require(
                shard, "does not clear the alarm " + alarm, shard.group.millis(2), () -> !shard.shows(alarm));
    }
}
