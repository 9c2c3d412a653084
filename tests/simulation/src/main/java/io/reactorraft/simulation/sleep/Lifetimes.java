package io.reactorraft.simulation.sleep;

import io.reactorraft.Codec;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.VirtualCoordination;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A key with a time to live, and a key of a session whose client dies. Their group sleeps meanwhile, and both have to expire on time. */
final class Lifetimes {
    /** The members' own sessions send a heartbeat every 10 s, which lets the group sleep in between. They look for expiry every 2 s. */
    private static final Duration MEMBER_SESSION = Duration.ofSeconds(30);

    private static final long SESSION_MILLIS = 9_000;

    private final Scene scene;
    private final Group group;
    private final Shard observer;
    private final Map<String, Long> goneAtMillis = new HashMap<>();
    private Set<String> keys = Set.of();

    Lifetimes(Group group, Scene scene) {
        this.scene = scene;
        this.group = group;
        this.observer = scene.world.oneOf(group.shards());
    }

    /** With a fault, the keys may stay until the group has recovered from it, and a new leader counts the session's time again. */
    void run(boolean hasFault) {
        group.whenReady = Lifetimes::coordinate;
        group.shards().stream().filter(shard -> shard != observer).forEach(Lifetimes::coordinate);
        SharedMap<String> map = coordinate(observer).map("keys/", Codec.utf8());
        map.watch()
                .subscribe(
                        now -> seen(now.keySet()), failure -> observer.violation("ends a watch of keys: " + failure));
        SimulatedProcess client = scene.world.newProcess("client:1", 0);
        VirtualCoordination.of(observer.node, client, Duration.ofMillis(SESSION_MILLIS))
                .map("keys/", Codec.utf8())
                .register("owned", "")
                .subscribe(revision -> {}, failure -> {});
        long sessionEnds = scene.nowMillis() + SESSION_MILLIS;
        scene.require(observer, "does not register a key", 2_000, () -> keys.contains("owned"));
        client.kill();
        long timeToLive = scene.world.between(4_500, 9_000);
        long keyEnds = scene.nowMillis() + timeToLive;
        map.put("timed", "", Duration.ofMillis(timeToLive)).subscribe(revision -> {}, failure -> {});
        scene.require(observer, "does not put a key", 1_000, () -> keys.contains("timed"));
        scene.require(observer, "does not sleep while its keys live", 5_000, observer::isAsleep);
        long recovered = 0;
        if (hasFault) {
            Host host = scene.world.oneOf(
                    scene.hosts.stream().filter(other -> other != observer.host).toList());
            long millis = scene.world.between(1_000, 6_000);
            Runnable end = scene.world.oneOf(List.of(Fault.values())).begin(host, millis);
            scene.pass(millis);
            end.run();
            recovered = scene.nowMillis() + group.millis(5);
        }
        requireEnd("timed", keyEnds, Math.max(keyEnds, recovered) + 1_500);
        requireEnd("owned", sessionEnds, Math.max(sessionEnds, recovered + SESSION_MILLIS) + 4_500);
    }

    private static Coordination coordinate(Shard shard) {
        return VirtualCoordination.of(shard.node, shard.host.process, MEMBER_SESSION);
    }

    private void seen(Set<String> now) {
        keys.stream().filter(key -> !now.contains(key)).forEach(key -> goneAtMillis.put(key, scene.nowMillis()));
        keys = now;
    }

    /** The clocks of the hosts drift by a few milliseconds in a run. */
    private void requireEnd(String key, long earliestMillis, long latestMillis) {
        scene.await(latestMillis - scene.nowMillis(), () -> goneAtMillis.containsKey(key));
        Long gone = goneAtMillis.get(key);
        if (gone == null || gone < earliestMillis - 200) {
            observer.violation("has the key '" + key + "' expire " + (gone == null ? "too late" : "too early"));
        }
    }
}
