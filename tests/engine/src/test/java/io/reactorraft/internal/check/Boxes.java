package io.reactorraft.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.state.Machines;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import reactor.core.publisher.Mono;

/** A group in virtual time whose members may run different programs. */
final class Boxes {
    final VirtualCluster cluster;
    final List<String> ids;
    private final Map<String, RaftNode<Long, Long>> nodes = new TreeMap<>();
    private final Map<String, StateMachine<Long, Long>> boxes = new TreeMap<>();

    Boxes(int size) {
        this.cluster = new VirtualCluster(1, size);
        cluster.network.askPeers();
        this.ids = IntStream.rangeClosed(1, size).mapToObj(n -> "n" + n).toList();
    }

    Boxes startAll(Supplier<StateMachine<Long, Long>> program) {
        ids.forEach(id -> start(id, program.get()));
        pass(4);
        return this;
    }

    void start(String id, StateMachine<Long, Long> box) {
        start(id, box, Map.of());
    }

    void start(String id, StateMachine<Long, Long> box, Map<String, StateMachine<?, ?>> parts) {
        boxes.put(id, box);
        nodes.put(id, cluster.create(id, new Machines<>(box, parts)));
        node(id).start().subscribe();
    }

    void stop(String id) {
        await(node(id).stop());
    }

    void restart(String id, StateMachine<Long, Long> box) {
        stop(id);
        start(id, box);
        pass(4);
    }

    RaftNode<Long, Long> node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    Box box(String id) {
        return (Box) Objects.requireNonNull(boxes.get(id));
    }

    String leader() {
        return ids.stream()
                .filter(id -> node(id).status().leadership().leading())
                .findFirst()
                .orElseThrow();
    }

    List<String> followers() {
        return ids.stream().filter(id -> !id.equals(leader())).toList();
    }

    /** Returns the index of the command. */
    long write(long number) {
        return await(node(leader()).propose(number)).index();
    }

    <T> T await(Mono<T> call) {
        CompletableFuture<T> result = call.toFuture();
        for (int step = 0; step < 3_000 && !result.isDone(); step++) {
            cluster.pass(Duration.ofMillis(5));
        }
        assertThat(result).isDone();
        return result.join();
    }

    void pass(int seconds) {
        cluster.pass(Duration.ofSeconds(seconds));
    }

    List<Alarm.Kind> alarms(String id) {
        return node(id).status().alarms().stream().map(Alarm::kind).toList();
    }

    String message(String id, Alarm.Kind kind) {
        return node(id).status().alarms().stream()
                .filter(alarm -> alarm.kind() == kind)
                .findFirst()
                .orElseThrow()
                .message();
    }

    long lastIndex() {
        return node(leader()).status().lastIndex();
    }
}
