package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.VirtualNode;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.MapChange;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.Wiring;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.serving.ServedState;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.check.OutcomeChecks;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One start of a member, wired as a server wires its store and the coordination. It shows the ledger all that its replica does. One thread. */
final class LifetimeProcess implements StateListener {
    static final String PART = "coordination";
    static final Duration SESSION_TIME = Duration.ofSeconds(5);

    private static final String MAP_NAME = "shared";

    private final SimulatedProcess process;
    private final LifetimeLedger ledger;
    private final ServedState served = new ServedState();
    private final CoordinationState state = (CoordinationState) served.machine();
    private final KeyValueStore store = new KeyValueStore();
    private final RaftNode<Command, Result> node;
    private final Workers workers;
    private final ReplicaBackend backend;
    private final Map<String, String> copy = new TreeMap<>();
    private final Disposable.Swap registration = Disposables.swap();
    private @Nullable SharedMap<String> map;
    private @Nullable String registered;
    private SortedTree mapBefore = SortedTree.empty();
    private int looksAtSameMap;
    private long judgedRevision;
    private SortedTree judgedTree = SortedTree.empty();
    private int loads;
    private boolean isReady;

    /** What a group can begin with. */
    record Backup(List<ByteBuffer> store, List<ByteBuffer> coordination) {}

    /** @param forcedAfter the last index of a log with which this member goes on alone; 0: no cluster is forced */
    LifetimeProcess(SimulatedProcess process, VirtualNode.Place place, long forcedAfter, LifetimeLedger ledger) {
        this.process = process;
        this.ledger = ledger;
        VirtualNode.Clockwork clockwork = new VirtualNode.Clockwork(
                process.newThread(),
                process.newThread(),
                process.newThread(),
                process.wallClock(),
                process::nanoTime,
                process.nextSeed());
        node = forcedAfter == 0
                ? VirtualNode.create(place, store, Map.of(PART, state), clockwork)
                : VirtualNode.createForced(place, store, Map.of(PART, state), clockwork, forcedAfter);
        workers = new Workers(process.newThread(), process.newThread(), process::nanoTime);
        backend = new ReplicaBackend(showingExpiries(new PartGroup(node)), workers, SESSION_TIME);
    }

    private Group showingExpiries(Group group) {
        return (Group) Proxy.newProxyInstance(
                Group.class.getClassLoader(), new Class<?>[] {Group.class}, (proxy, method, arguments) -> {
                    if (arguments != null
                            && arguments[0] instanceof io.reactorraft.coordination.proto.Command command
                            && command.getKeys().hasExpire()) {
                        ledger.judgeExpiry("map", state.entries());
                    }
                    return method.invoke(group, arguments);
                });
    }

    void start(boolean usesMap) {
        store.dependOn(served);
        store.onChange(this::storeChanged);
        state.listen(this);
        backend.start()
                .keepExpiring(
                        store::firstDeadlineMillis,
                        proposeUnderFifthRules(Commands.expire())
                                .map(Result::getDeleted)
                                .doFirst(() -> ledger.judgeExpiry("store", storeTree())));
        if (usesMap) {
            map = Wiring.start(backend, workers, SESSION_TIME).map(MAP_NAME, Codec.utf8());
            map.changes().subscribe(this::addToCopy, this::fail);
        }
        backend.ready().subscribe(nothing -> {}, this::fail, () -> isReady = true);
        node.start().then(node.closed()).subscribe(this::fail, this::fail);
    }

    private void fail(Object why) {
        ledger.require(false, () -> node.id() + " has failed: " + why);
    }

    SimulatedProcess process() {
        return process;
    }

    RaftNode<Command, Result> node() {
        return node;
    }

    ReplicaBackend backend() {
        return backend;
    }

    @Nullable
    SharedMap<String> map() {
        return map;
    }

    boolean isReady() {
        return isReady;
    }

    boolean leads() {
        return node.status().leadership().leading();
    }

    /** Any request may fail under faults, but only with an error of the group. */
    void send(Mono<?> request) {
        request.onErrorComplete(RaftException.class).subscribe(answer -> {}, this::fail);
    }

    Mono<Result> proposeUnderFifthRules(Command command) {
        return Mono.defer(() -> node.status().parts().stream().anyMatch(part -> part.version() >= Rules.FIFTH_VERSION)
                        ? Mono.empty()
                        : backend.agreeOnTransactions())
                .then(node.propose(command))
                .map(Applied::result);
    }

    Mono<Backup> backup() {
        return node.read(() -> new Backup(bytesOf(store.backup()), bytesOf(state.snapshot())));
    }

    private static List<ByteBuffer> bytesOf(Flux<ByteBuffer> snapshot) {
        return snapshot.collectList().blockOptional().orElseThrow();
    }

    /** Each start of a member registers the same key, so the session of an earlier start must leave the key alone. */
    void register() {
        registered = ledger.registeredValue(node.id());
        registration.update(
                Objects.requireNonNull(map).register(node.id(), registered).subscribe(revision -> {}, this::fail));
    }

    void unregister() {
        registered = null;
        registration.update(Disposables.disposed());
    }

    boolean isListedAsItWants() {
        return Objects.equals(copy.get(node.id()), registered);
    }

    private SortedTree storeTree() {
        return store.history().treeAt(store.revision());
    }

    private void storeChanged() {
        History history = store.history();
        if (history.loads() != loads) {
            loads = history.loads();
            judgedRevision = history.last();
        }
        if (history.compacted() > judgedRevision) { // the revision has leapt
            ledger.judgeLeap(judgedTree, storeTree());
            judgedRevision = history.last();
        }
        judgedTree = storeTree();
        for (; judgedRevision < history.last(); judgedRevision++) {
            ledger.judgeChange(
                    "store",
                    Objects.requireNonNull(history.at(judgedRevision + 1)).change(),
                    history.treeAt(judgedRevision),
                    state);
        }
    }

    @Override
    public void entriesChanged(List<Change> changes, SortedTree after) {
        changes.forEach(change -> ledger.judgeChange("map", change, mapBefore, state));
        replaced(state);
    }

    @Override
    public void replaced(CoordinationState same) {
        mapBefore = state.entries();
        looksAtSameMap = 0;
    }

    private void addToCopy(MapChange<String> change) {
        Entry<String> entry = change.entry();
        copy.compute(change.key(), (key, before) -> entry == null ? null : entry.value());
        if (entry == null) {
            ledger.reached().add("copy " + change.cause());
        }
        if (!change.more()) {
            ledger.judgePair("copy", copy);
        }
    }

    /** Judges the replica in a read, so never in the middle of a restore. */
    void look() {
        if (!isReady) {
            return;
        }
        Applier<?, ?> applier = ((LocalNode<?, ?>) node).applier();
        OutcomeChecks checks = applier.application().checks();
        ledger.judgeComparisons(checks.compared().hashes(), checks.alarms(applier.view()));
        send(node.read(Consistency.STALE, () -> {
            ledger.judgeKeys("store", storeTree(), state);
            ledger.judgeKeys("map", state.entries(), state);
            ledger.judgePair("store", valuesOf(storeTree(), ""));
            if (++looksAtSameMap == 2) { // the events have had the time between two looks to arrive
                Map<String, String> values = valuesOf(state.entries(), MAP_NAME + MapStore.SEPARATOR);
                ledger.require(
                        copy.equals(values),
                        () -> "the copy of " + node.id() + " is " + copy + ", but its map is " + values);
            }
            return true;
        }));
    }

    private static Map<String, String> valuesOf(SortedTree tree, String prefix) {
        return tree.under(ByteString.copyFromUtf8(prefix))
                .collect(Collectors.toMap(
                        entry -> entry.key().toStringUtf8().substring(prefix.length()),
                        entry -> entry.value().value().toStringUtf8()));
    }
}
