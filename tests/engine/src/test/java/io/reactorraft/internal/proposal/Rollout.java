package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Member;
import io.reactorraft.MemoryLog;
import io.reactorraft.MemoryNetwork;
import io.reactorraft.MemorySnapshots;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.Told;
import io.reactorraft.VirtualNode;
import io.reactorraft.internal.bootstrap.BootstrapFromBackup;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.spi.Transport;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Fixed members in virtual time, each with a release of {@link Seats}. It sees the requests between them. */
final class Rollout {
    final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    final MemoryNetwork network = new MemoryNetwork(time);
    final List<Member> members = new ArrayList<>();

    RaftConfig config = RaftConfig.defaults();
    private final Map<String, List<ForwardRequest>> requests = new HashMap<>();
    private final Map<String, MemoryLog> logs = new HashMap<>();
    private final Map<String, MemorySnapshots> snapshots = new HashMap<>();
    private final Map<String, RaftNode<String, Long>> nodes = new HashMap<>();
    private final Map<String, Transport.Receiver> receivers = new HashMap<>();
    private final Map<String, Seats> machines = new HashMap<>();
    private final Map<String, Runnable> redials = new TreeMap<>();
    private long seed;

    Rollout(long seed, int voters) {
        this.seed = seed * 1_000;
        IntStream.rangeClosed(1, voters).forEach(i -> members.add(Member.voter("n" + i, "host" + i + ":7000")));
        network.askPeers();
        // A real transport dials again after a refusal. This one does so only when it sends, or is told its peers.
        time.schedulePeriodically(() -> redials.values().forEach(Runnable::run), 1, 1, TimeUnit.SECONDS);
    }

    /** Starts all members, and has n1 lead. */
    Rollout started(Supplier<Seats> machine) {
        members.forEach(member -> start(member.id(), machine.get(), Map.of()));
        return ledBy("n1");
    }

    Rollout ledBy(String id) {
        until(() -> node(id).status().leadership().leaderId() != null);
        pass(Duration.ofMillis(300));
        if (!node(id).status().leadership().leading()) {
            await(node(id).transferLeadership(id)).value();
            pass(Duration.ofMillis(300));
        }
        return this;
    }

    RaftNode<String, Long> start(String id, Seats machine, Map<String, StateMachine<?, ?>> parts) {
        RaftNode<String, Long> node = VirtualNode.create(
                new VirtualNode.Place(
                        member(id),
                        List.copyOf(members),
                        List.of(),
                        config,
                        transport(id),
                        log(id).until(() -> false),
                        snapshots(id)),
                machine,
                parts,
                new VirtualNode.Clockwork(
                        time,
                        time,
                        time,
                        () -> Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS)),
                        () -> time.now(TimeUnit.NANOSECONDS),
                        ++seed));
        nodes.put(id, node);
        machines.put(id, machine);
        Told.of(node.start());
        return node;
    }

    private Member member(String id) {
        return members.stream().filter(each -> each.id().equals(id)).findFirst().orElseThrow();
    }

    private MemoryLog log(String id) {
        return logs.computeIfAbsent(id, any -> new MemoryLog(time, id));
    }

    private MemorySnapshots snapshots(String id) {
        return snapshots.computeIfAbsent(id, any -> new MemorySnapshots(log(id)));
    }

    /** Gives the member the directory of a group that begins with this state, also in the part "hall". */
    void found(String id, int version, String command) {
        Member self = member(id);
        NodeSettings settings = new NodeSettings(
                "simulated",
                "default",
                self,
                self.address(),
                List.copyOf(members),
                Set.of(),
                Path.of("simulated", id),
                config,
                List.of(),
                null,
                0,
                0,
                null);
        Flux<ByteBuffer> state = Flux.just(command).map(Codec.utf8()::encode);
        BootstrapFromBackup founding = new BootstrapFromBackup(settings, version, Map.of("hall", state));
        assertThat(await(founding.write(log(id), true, snapshots(id), true, state))
                        .failed())
                .isFalse();
    }

    void stop(String id) {
        redials.remove(id);
        assertThat(await(node(id).stop()).failed()).isFalse();
        redials.remove(id); // the node may have named its peers again meanwhile
    }

    /** Returns as soon as the member is ready. */
    void restart(String id, Seats machine) {
        restart(id, machine, Map.of());
    }

    void restart(String id, Seats machine, Map<String, StateMachine<?, ?>> parts) {
        stop(id);
        assertThat(await(start(id, machine, parts).ready()).failed()).isFalse();
    }

    private Transport transport(String id) {
        Transport transport = network.transport(id);
        return proxy(Transport.class, (proxy, method, arguments) -> {
            if (method.getName().equals("peers")) {
                var peers = ((Collection<?>) arguments[1])
                        .stream().map(io.reactorraft.proto.Member.class::cast).toList();
                redials.put(id, () -> transport.peers((String) arguments[0], peers));
            }
            return method.getName().equals("join")
                    ? transport.join((String) arguments[0], receiver(id, (Transport.Receiver) arguments[1]))
                    : method.invoke(transport, arguments);
        });
    }

    private Transport.Receiver receiver(String id, Transport.Receiver node) {
        receivers.put(id, node);
        return proxy(Transport.Receiver.class, (proxy, method, arguments) -> {
            if (method.getName().equals("request")) {
                ForwardRequest request = ForwardRequest.parseFrom(((ByteBuffer) arguments[0]).duplicate());
                requests.computeIfAbsent(id, any -> new ArrayList<>()).add(request);
            }
            return method.invoke(node, arguments);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** The requests of this kind that the member has got. */
    List<ForwardRequest> requests(String id, ForwardRequest.CallCase kind) {
        return requests.getOrDefault(id, List.of()).stream()
                .filter(each -> each.getCallCase() == kind)
                .toList();
    }

    void forgetRequests() {
        requests.clear();
    }

    RaftNode<String, Long> node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    Seats machine(String id) {
        return Objects.requireNonNull(machines.get(id));
    }

    /** The version that the command was applied with. */
    long write(String id, String command) {
        Applied<Long> applied = await(node(id).propose(command)).value();
        return applied.result();
    }

    /** Why the command was refused. */
    String refusal(String id, String command) {
        return refusal(node(id).propose(command));
    }

    String refusal(Mono<?> proposal) {
        Throwable error = await(proposal).error();
        assertThat(error).isInstanceOf(RaftException.Overloaded.class);
        return String.valueOf(error.getMessage());
    }

    List<String> alarms(String id, Alarm.Kind kind) {
        return node(id).status().alarms().stream()
                .filter(alarm -> alarm.kind() == kind)
                .map(Alarm::message)
                .toList();
    }

    /** Nobody has halted, and all have applied exactly these commands. */
    void assertAllHave(List<String> commands) {
        pass(Duration.ofSeconds(2));
        for (Member member : members) {
            assertThat(alarms(member.id(), Alarm.Kind.APPLIER_HALTED))
                    .as(member.id())
                    .isEmpty();
            assertThat(machine(member.id()).commands).as(member.id()).isEqualTo(commands);
        }
    }

    void pass(Duration duration) {
        time.advanceTimeBy(duration);
    }

    /** The virtual time that the work takes. */
    Duration timeOf(Runnable work) {
        long before = time.now(TimeUnit.NANOSECONDS);
        work.run();
        return Duration.ofNanos(time.now(TimeUnit.NANOSECONDS) - before);
    }

    void until(BooleanSupplier reached) {
        for (int steps = 0; steps < 60_000 && !reached.getAsBoolean(); steps++) {
            pass(Duration.ofMillis(1));
        }
        assertThat(reached.getAsBoolean()).as("within a minute").isTrue();
    }

    <T> Told<T> await(Mono<T> request) {
        Told<T> told = Told.of(request);
        until(told::done);
        return told;
    }
}
