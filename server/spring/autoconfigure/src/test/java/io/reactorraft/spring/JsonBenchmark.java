package io.reactorraft.spring;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.machine.Step;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.springframework.util.FileSystemUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures what the checks of the JSON codecs cost. It uses only documented names, so that it also runs on the jars of earlier releases. The page
 * on performance has the commands.
 */
final class JsonBenchmark {
    private static final int IN_FLIGHT = 64;
    private static final int TURNS = 5;
    private static final Duration WARM_UP = Duration.ofSeconds(40);

    private static final JsonCodecs JSON = new Jackson3Codecs();

    record Account(String owner, long balance) {}

    record Put(String key, Account account) {}

    record Plain(Map<String, Account> accounts) {}

    record Persistent(PMap<String, Account> accounts) {}

    private JsonBenchmark() {}

    /** The arguments are {@code snapshot ENTRIES}, or a list such as {@code mutable,persistent,copied}, ENTRIES and SECONDS. */
    public static void main(String[] args) throws Exception {
        Map<String, Account> first = new HashMap<>();
        IntStream.range(0, Integer.parseInt(args[1])).forEach(n -> first.put(key(n), new Account("owner " + n, n)));
        if (args[0].equals("snapshot")) {
            snapshots(first);
        } else {
            writes(args[0].split(","), first, Duration.ofSeconds(Long.parseLong(args[2])));
        }
    }

    private static String key(long number) {
        return "account-" + number;
    }

    private static void snapshots(Map<String, Account> accounts) throws Exception {
        Persistent persistent = new Persistent(HashTreePMap.from(accounts));
        Plain plain = new Plain(Map.copyOf(accounts));
        JsonMapper mapper = new JsonMapper();
        compare(plain, () -> mapper.writeValueAsBytes(plain), new JsonMachineTest.Keeping<Plain>(plain, JSON) {});
        compare(
                persistent,
                () -> mapper.writeValueAsBytes(persistent),
                new JsonMachineTest.Keeping<Persistent>(persistent, JSON) {});
    }

    /** Takes turns, so that both sides meet the same machine, and prints the medians. */
    private static void compare(Object state, Callable<byte[]> plain, StateMachine<?, ?> machine) throws Exception {
        long[] written = new long[41];
        long[] checked = new long[written.length];
        for (int turn = 0; turn < written.length; turn++) {
            long began = System.nanoTime();
            plain.call();
            written[turn] = System.nanoTime() - began;
            machine.snapshot().blockLast();
            checked[turn] = System.nanoTime() - began - written[turn];
        }
        System.out.printf(
                "%s: plain writing %.1f ms, snapshot %.1f ms, ratio %.1f%n",
                state.getClass().getSimpleName(),
                median(written) / 1e6,
                median(checked) / 1e6,
                median(checked) / median(written));
    }

    private static double median(long[] values) {
        return (double) Arrays.stream(values).sorted().toArray()[values.length / 2];
    }

    /** The groups take turns, so that all meet the same machine. Each writes for {@code lasts} in all. */
    private static void writes(String[] kinds, Map<String, Account> first, Duration lasts) throws IOException {
        Path directory = Files.createTempDirectory("json-benchmark");
        List<Group> groups = IntStream.range(0, kinds.length)
                .mapToObj(n -> new Group(kinds[n], first, 19_721 + 3 * n, directory))
                .toList();
        try {
            groups.forEach(Group::start);
            groups.forEach(group -> write(group.leader(), first.size(), WARM_UP));
            for (int turn = 0; turn < TURNS; turn++) {
                for (Group group : groups) {
                    Duration before = cpu();
                    group.count += write(group.leader(), first.size(), lasts.dividedBy(TURNS));
                    group.cpu = group.cpu.plus(cpu().minus(before));
                }
            }
            groups.forEach(group -> System.out.printf(
                    "%s, %d entries: %d writes a second, %.1f microseconds of CPU each%n",
                    group.kind,
                    first.size(),
                    group.count / lasts.toSeconds(),
                    (double) group.cpu.toNanos() / 1e3 / (double) group.count));
        } finally {
            Flux.fromIterable(groups)
                    .flatMapIterable(group -> group.nodes)
                    .flatMap(RaftNode::stop)
                    .blockLast();
            FileSystemUtils.deleteRecursively(directory);
        }
    }

    /** Three members in this process, with the default settings, real sockets and real logs. */
    private static final class Group {
        private final String kind;
        private final List<RaftNode<Put, Long>> nodes;
        private long count;
        private Duration cpu = Duration.ZERO;

        Group(String kind, Map<String, Account> first, int port, Path directory) {
            this.kind = kind;
            this.nodes = Stream.of("n1", "n2", "n3")
                    .map(id -> RaftNode.builder(id, machine(kind, first))
                            .members("n1=127.0.0.1:" + port, "n2=127.0.0.1:" + (port + 1), "n3=127.0.0.1:" + (port + 2))
                            .dataDir(directory.resolve(kind).resolve(id))
                            .build())
                    .toList();
        }

        private static StateMachine<Put, Long> machine(String kind, Map<String, Account> first) {
            return switch (kind) {
                case "mutable" -> new Mutable(first);
                case "persistent" -> new Sharing(first);
                case "copied" -> new Copying(first);
                default -> throw new IllegalArgumentException("unknown benchmark " + kind);
            };
        }

        void start() {
            Flux.fromIterable(nodes)
                    .flatMap(node -> node.start().then(node.ready()))
                    .blockLast();
        }

        RaftNode<Put, Long> leader() {
            return nodes.stream()
                    .filter(node -> node.status().leadership().leading())
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    private static long write(RaftNode<Put, Long> node, int keys, Duration lasts) {
        AtomicLong count = new AtomicLong();
        long end = System.nanoTime() + lasts.toNanos();
        Mono<?> next = Mono.defer(() -> {
            long number = count.incrementAndGet();
            return node.propose(new Put(key(number * 7_919 % keys), new Account("owner", number)));
        });
        Flux.range(0, IN_FLIGHT)
                .flatMap(writer -> next.repeat(() -> System.nanoTime() < end))
                .blockLast();
        return count.get();
    }

    private static final class Sharing extends JsonMachine<Persistent, Put, Long> {
        Sharing(Map<String, Account> first) {
            super(new Persistent(HashTreePMap.from(first)), JSON);
        }

        @Override
        public Step<Persistent, Long> apply(Persistent state, Committed<Put> entry) {
            Put put = entry.command();
            return new Step<>(new Persistent(state.accounts().plus(put.key(), put.account())), entry.index());
        }
    }

    private static final class Copying extends JsonMachine<Plain, Put, Long> {
        Copying(Map<String, Account> first) {
            super(new Plain(Map.copyOf(first)), JSON);
        }

        @Override
        public Step<Plain, Long> apply(Plain state, Committed<Put> entry) {
            Map<String, Account> accounts = new HashMap<>(state.accounts());
            accounts.put(entry.command().key(), entry.command().account());
            return new Step<>(new Plain(Map.copyOf(accounts)), entry.index());
        }
    }

    /** The baseline has the same codec for commands, but no dry run, no hash and no check of its snapshots. */
    private static final class Mutable implements StateMachine<Put, Long> {
        private static final JsonMapper MAPPER = new JsonMapper();
        private final Codec<Put> commands = JSON.strict(Put.class);
        private Map<String, Account> accounts;

        Mutable(Map<String, Account> first) {
            accounts = new HashMap<>(first);
        }

        @Override
        public Codec<Put> commandCodec() {
            return commands;
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }

        @Override
        public Long apply(Committed<Put> entry) {
            accounts.put(entry.command().key(), entry.command().account());
            return entry.index();
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(ByteBuffer.wrap(MAPPER.writeValueAsBytes(new Plain(accounts))));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.single()
                    .doOnNext(json -> accounts = MAPPER.readValue(Codec.bytes().decode(json), Plain.class)
                            .accounts())
                    .then();
        }
    }
}
