package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.spi.GroupStore;
import java.util.List;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/**
 * Creates and holds the objects through which one instance uses its {@link GroupStore}. An instance may belong to
 * several groups, one after the other. These objects outlive each membership, so that the time already waited for the
 * lease and the alarms carry over to the next search. {@code InstanceState} owns this object.
 *
 * <p><b>Threads.</b> Any thread may call the getters. Each returned object has its own rule.
 */
public final class StoreAccess {

    private final StoreCalls calls;
    private final StoreHealth health;
    private final FailoverWindow window;
    private final SharedRecord record;
    private final Blobs blobs;
    private final SavedStates states;
    private final LogRows rows;
    private final StateLoader loader;
    private final BackupLoader backups;
    private final ClaimReader claims;
    private final JoinSecrets secrets;
    private final StoredCertificates certificates;

    /** Creates the objects without calling the store. The callback {@code fatal} ends the node with an error. */
    public StoreAccess(StoreContext context, GroupStore store, String clusterId, Consumer<Throwable> fatal) {
        this.calls = new StoreCalls(context, store, clusterId + "/" + context.groupId());
        this.health = new StoreHealth(context);
        this.window = new FailoverWindow(context);
        this.record = new SharedRecord(calls, health, window);
        this.blobs = new Blobs(calls);
        SerialQueue applyThread = new SerialQueue(context.threads().apply(), fatal);
        this.states = new SavedStates(context, blobs, applyThread);
        this.rows = new LogRows(calls, blobs);
        this.loader = new StateLoader(context, blobs, rows, states, applyThread);
        this.backups = new BackupLoader(context, states);
        this.claims = new ClaimReader(context, blobs);
        this.secrets = new JoinSecrets(context);
        this.certificates = new StoredCertificates(calls);
    }

    public StoreHealth health() {
        return health;
    }

    public FailoverWindow window() {
        return window;
    }

    public SharedRecord record() {
        return record;
    }

    public StateLoader loader() {
        return loader;
    }

    public StoredCertificates certificates() {
        return certificates;
    }

    public BackupLoader backups() {
        return backups;
    }

    /** Emits the result of {@link GroupStore#whyNotDurable} on the control queue. */
    public Mono<String> whyNotDurable() {
        return calls.whyNotDurable();
    }

    /** Emits the names of the other groups in the store if this group has no record yet, and otherwise an empty list. */
    public Mono<List<String>> groupsBesideANewOne() {
        return calls.read(SharedRecord.NAME)
                .map(own -> List.<String>of())
                .switchIfEmpty(calls.groupsWith(SharedRecord.NAME))
                // Another instance may have begun this group meanwhile.
                .map(groups -> groups.contains(calls.group()) ? List.of() : groups);
    }

    /** Emits the result of {@link GroupStore#host} on the control queue. */
    public Mono<String> host() {
        return calls.host();
    }

    public ClaimReader claims() {
        return claims;
    }

    StoreContext context() {
        return calls.context();
    }

    CallQueue calls() {
        return calls.queue();
    }

    SavedStates states() {
        return states;
    }

    LogRows rows() {
        return rows;
    }

    Sweeper newSweeper() {
        return new Sweeper(calls);
    }

    Blobs blobs() {
        return blobs;
    }

    JoinSecrets secrets() {
        return secrets;
    }
}
