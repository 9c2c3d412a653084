package io.reactorraft.torture;

import static java.util.Objects.requireNonNull;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.examples.accounts.Accounts;
import io.reactorraft.examples.accounts.Transfer;
import io.reactorraft.spi.LogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemoryTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Three members with the SQLite example's state machine, in one process and on one disk. So each blow hits all of them, and none can make
 * up for what another has lost. Used on one thread.
 */
final class AccountsCluster implements AutoCloseable {
    static final List<String> IDS = List.of("n1", "n2", "n3");
    static final List<String> ACCOUNTS = List.of(Accounts.BANK, "ada", "bob", "cy");
    static final Duration SOON = Duration.ofSeconds(60);

    /** Commits and compactions come many times a second, and a member that was away needs a full snapshot. */
    private static final RaftConfig CONFIG = RaftConfig.defaults()
            .withTimeouts(Duration.ofMillis(50), Duration.ofMillis(300))
            .withSnapshotLogBytes(16 << 10)
            .withSnapshotPause(Duration.ZERO)
            .withKeepEntries(10);

    private final Scheduler scheduler = Schedulers.newSingle("network", true);
    private final InMemoryNetwork network = new InMemoryNetwork(scheduler, 1);
    private final Map<String, Member> members = new TreeMap<>();
    private final Path directory;
    private final Fault fault;
    private final Consumer<String> tell;

    private record Member(RaftNode<Transfer, Long> node, Accounts accounts, InMemoryTransport transport, LogStore log) {
        <T> T read(Function<Accounts, T> query) {
            return requireNonNull(
                    node.read(() -> query.apply(accounts)).retry(5).block(SOON));
        }
    }

    AccountsCluster(Path directory, Fault fault, Consumer<String> tell) {
        this.directory = directory;
        this.fault = fault;
        this.tell = tell;
    }

    /** Starts all members, and answers the ids of the booked transfers, in their order. All members must have the same. */
    List<String> startAndRead() {
        List<List<Transfer>> books = new ArrayList<>();
        try {
            Mono.when(IDS.stream().map(id -> build(id).start()).toList()).block(SOON);
            for (Member member : members.values()) {
                member.node.ready().block(SOON);
                books.add(book(member));
            }
        } catch (RuntimeException failed) {
            throw new ViolationException("a member does not start: " + Exceptions.unwrap(failed), failed);
        }
        if (books.stream().distinct().count() > 1) {
            throw new ViolationException("the members differ. Their numbers of transfers are "
                    + books.stream().map(List::size).toList());
        }
        return books.get(0).stream()
                .map(transfer -> transfer.purpose().split(" ", 2)[0])
                .toList();
    }

    private static List<Transfer> book(Member member) {
        List<Transfer> book = new ArrayList<>();
        while (book.addAll(member.read(accounts -> accounts.transfersAfter(book.size())))) {
            // until a page is empty
        }
        for (String account : ACCOUNTS) {
            long sum = book.stream()
                    .mapToLong(each -> (each.to().equals(account) ? each.cents() : 0L)
                            - (each.from().equals(account) ? each.cents() : 0L))
                    .sum();
            long balance = member.read(accounts -> accounts.balance(account));
            if (balance != sum) {
                throw new ViolationException(account + " has " + balance + ", but the transfers add up to " + sum);
            }
        }
        return book;
    }

    private RaftNode<Transfer, Long> build(String id) {
        Accounts accounts = new Accounts();
        InMemoryTransport transport = network.transport();
        LogStore log = fault.log();
        RaftNode<Transfer, Long> node = RaftNode.builder(id, new TellingAccounts(accounts, fault, tell))
                .members("n1=memory:1", "n2=memory:2", "n3=memory:3")
                .dataDir(directory.resolve(id))
                .config(CONFIG)
                .transport(transport)
                .logStore(log)
                .build();
        node.closed().subscribe(ending -> {}, failure -> tell.accept("failed: " + id + " ended: " + failure));
        members.put(id, new Member(node, accounts, transport, log));
        return node;
    }

    void start(String id) {
        build(id).start().block(SOON);
    }

    void stop(String id) {
        Member member = requireNonNull(members.remove(id));
        member.node
                .stop()
                .onErrorComplete() // it was told when the node ended
                .then(member.transport.close())
                .then(member.log.close())
                .block(SOON);
    }

    List<RaftNode<Transfer, Long>> running() {
        return members.values().stream().map(Member::node).toList();
    }

    @Override
    public void close() {
        List.copyOf(members.keySet()).forEach(this::stop);
        scheduler.dispose();
    }
}
