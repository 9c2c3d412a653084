package io.reactorraft.simulation.sleep;

import io.reactorraft.Member;
import io.reactorraft.internal.node.VirtualHost;
import io.reactorraft.proto.Message;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** A machine with one process at a time. Its groups share a log, a transport and two threads for their loops. */
final class Host {
    final String id;
    final Scene scene;
    final InMemoryDisk disk;
    final Map<Group, Shard> shards = new LinkedHashMap<>();

    /** The ids of the hosts that get no messages of this one. The connections stay open, so nobody is told. */
    final Set<String> unheardBy = new HashSet<>();

    /** By group, up to where the shared log asks it to compact. */
    final Map<String, Long> dueIndexes = new HashMap<>();

    SimulatedProcess process;
    boolean isApart;
    boolean isStalled;
    boolean isFull;

    /** Only heartbeats leave this host, so a forwarded request gets no answer while its group sleeps on. */
    boolean losesRequests;

    private @Nullable Running running;

    /** What the nodes of one process share. */
    record Running(
            VirtualHost nodes, List<BlockableThread> loops, Transport wire, LogStore log, SnapshotStore snapshots) {}

    /** With an {@code original}, this is a clone of that machine at another address. */
    Host(String id, Scene scene, @Nullable Host original) {
        this.id = id;
        this.scene = scene;
        this.process = scene.world.newProcess(id + (original == null ? ":7000" : ":7001"), 0);
        this.disk = original == null ? process.newDisk() : original.disk.copy();
        process.kill();
    }

    Member voter() {
        return Member.voter(id, id + ":7000");
    }

    Running running() {
        return Objects.requireNonNull(running, "the host is down");
    }

    void start(List<Group> groups) {
        scene.tell(id, "starts");
        disk.losePower();
        process = scene.world.newProcess(process.address(), 0);
        List<BlockableThread> loops = List.of(new BlockableThread(process), new BlockableThread(process));
        running = new Running(
                new VirtualHost(process, List.copyOf(loops)), loops, wire(), log(), new InMemorySnapshotStore(disk));
        groups.forEach(this::start);
    }

    void start(Group group) {
        Shard shard = new Shard(this, group);
        shards.put(group, shard);
        shard.start();
    }

    void kill() {
        shards.clear();
        process.kill();
    }

    void moveApart(boolean apart) {
        isApart = apart;
        process.moveTo(apart ? 1 : 0, false);
    }

    /** Whether messages pass in both directions. */
    boolean isLinkedTo(Host other) {
        return hears(other) && other.hears(this);
    }

    boolean hears(Host other) {
        return isApart == other.isApart && !other.unheardBy.contains(id);
    }

    boolean lacksConnectionTo(Host other, String groupId) {
        return running().wire.status(groupId).stream()
                .anyMatch(peer -> peer.peerId().equals(other.id) && !peer.reachable());
    }

    boolean hasStuckLoop() {
        return running().loops.get(0).isBlocked() || running().loops.get(1).isBlocked();
    }

    private Transport wire() {
        return intercepted(Transport.class, process.newTransport(), (method, arguments) -> switch (method) {
            case "send" -> isLost((Message) arguments[1]) ? Boolean.TRUE : null;
            case "request" -> losesRequests ? Mono.never() : null;
            default -> null;
        });
    }

    private boolean isLost(Message message) {
        return unheardBy.contains(message.getTo())
                || (losesRequests && !message.getType().name().contains("HEARTBEAT"))
                || (scene.lossPercent > 0 && scene.world.percent(scene.lossPercent));
    }

    private LogStore log() {
        return intercepted(
                LogStore.class,
                new InMemoryLogStore(disk),
                (method, arguments) -> method.equals("indexToCompact") ? dueIndexes.get((String) arguments[0]) : null);
    }

    /** A call goes to the target unless {@code instead} has an answer for it. */
    private static <T> T intercepted(Class<T> type, T target, BiFunction<String, Object[], @Nullable Object> instead) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            Object answer = instead.apply(method.getName(), arguments);
            try {
                return answer == null ? method.invoke(target, arguments) : answer;
            } catch (InvocationTargetException thrown) {
                throw Objects.requireNonNull(thrown.getCause());
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
