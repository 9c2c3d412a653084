package io.reactorraft.simulation.sleep;

import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** What goes wrong on one host, or in the network. A fault writes nothing, but for a stalled disk, which only a write can meet. */
enum Fault {
    LOSS_AND_DELAY,
    UNHEARD_HOST,
    DEAF_HOST,
    PARTITION,
    FROZEN_HOST,
    KILLED_HOST,
    POWER_LOSS,
    STOPPED_GROUP,
    STUCK_LOOP,
    STALLED_DISK,
    FULL_DISK;

    /** Begins the fault, which is to last for about so long. Returns what ends it. */
    Runnable begin(Host host, long millis) {
        Scene scene = host.scene;
        SimulatedWorld world = scene.world;
        scene.tell(host.id, "has the fault " + this + " for " + millis + " ms");
        if (host.shards.values().stream().anyMatch(Shard::isAsleep)) {
            scene.count(this);
        }
        List<Host> others = scene.hosts.stream()
                .filter(other -> other != host && world.percent(75))
                .toList();
        return switch (this) {
            case LOSS_AND_DELAY -> loseAndDelay(scene, world);
            case UNHEARD_HOST -> {
                others.forEach(other -> host.unheardBy.add(other.id));
                yield host.unheardBy::clear;
            }
            case DEAF_HOST -> {
                others.forEach(other -> other.unheardBy.add(host.id));
                yield () -> others.forEach(other -> other.unheardBy.remove(host.id));
            }
            case PARTITION -> {
                host.moveApart(true);
                yield () -> host.moveApart(false);
            }
            case FROZEN_HOST -> {
                LongConsumer freeze = world.percent(70) ? host.process::pause : host.process::suspend;
                freeze.accept(TimeUnit.MILLISECONDS.toNanos(millis));
                yield () -> {};
            }
            case KILLED_HOST, POWER_LOSS -> {
                host.moveApart(this == POWER_LOSS); // so that nobody sees its connections close
                host.kill();
                yield () -> {
                    host.moveApart(false);
                    scene.start(host);
                };
            }
            case STOPPED_GROUP -> stop(world.oneOf(List.copyOf(host.shards.values())));
            case STUCK_LOOP -> {
                BlockableThread loop = world.oneOf(host.running().loops());
                loop.block();
                yield loop::release;
            }
            case STALLED_DISK, FULL_DISK -> spoilDisk(host);
        };
    }

    private static Runnable loseAndDelay(Scene scene, SimulatedWorld world) {
        scene.lossPercent = (int) world.between(1, 60);
        world.longestTravel(TimeUnit.MILLISECONDS.toNanos(world.oneOf(List.of(1, 50, 400))));
        return () -> {
            world.longestTravel(TimeUnit.MICROSECONDS.toNanos(400));
            scene.pass(400);
            scene.lossPercent = 0;
        };
    }

    private Runnable spoilDisk(Host host) {
        host.isStalled = this == STALLED_DISK;
        host.isFull = this == FULL_DISK;
        if (host.isFull) {
            host.disk.fill();
        } else {
            host.disk.hold();
            host.shards.values().stream()
                    .filter(shard -> host.scene.world.percent(50))
                    .forEach(Shard::write);
        }
        return () -> {
            host.isStalled = false;
            host.isFull = false;
            host.disk.makeRoom();
            host.disk.release();
        };
    }

    /** Stops the node in order. Returns what starts the next one. */
    static Runnable stop(Shard shard) {
        Host host = shard.host;
        host.scene.tell(shard, "stops");
        shard.mayEnd = true;
        shard.node.stop().subscribe(nothing -> {}, failure -> {});
        return () -> {
            host.scene.require(shard, "does not stop", 9_000, () -> !host.shards.containsKey(shard.group));
            if (!host.scene.world.hasEnded()) {
                host.start(shard.group);
            }
        };
    }
}
