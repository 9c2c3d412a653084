package io.reactorraft.internal.store;

import io.reactorraft.proto.GroupRecord;
import io.reactorraft.spi.GroupStore;
import java.util.Map;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/** What all memberships of an instance share of their store. */
public final class StoreAccess {

    private final StoreCalls calls;
    private final StoreHealth health;
    private final SharedRecord record;
    private final Blobs blobs;
    private final SavedStates states;
    private final Secrets secrets;

    /** Calls nothing yet. {@code fatal} ends the node. */
    public StoreAccess(StoreContext context, GroupStore store, String clusterId, Consumer<Throwable> fatal) {
        this.calls = new StoreCalls(context, store, clusterId + "/" + context.groupId());
        this.health = new StoreHealth(context);
        this.record = new SharedRecord(calls, health);
        this.blobs = new Blobs(calls);
        this.states = new SavedStates(context, blobs, fatal);
        this.secrets = new Secrets(context);
    }

    public StoreHealth health() {
        return health;
    }

    public SharedRecord record() {
        return record;
    }

    public SavedStates states() {
        return states;
    }

    /** As {@link GroupStore#host}, on the control queue. */
    public Mono<String> host() {
        return calls.host();
    }

    /** All claims that this record stands for, by the name of each part. */
    public Mono<Map<String, Map<String, byte[]>>> claimsOf(GroupRecord read) {
        return ClaimWriter.read(read, blobs);
    }

    StoreContext context() {
        return calls.context();
    }

    Blobs blobs() {
        return blobs;
    }

    Secrets secrets() {
        return secrets;
    }
}
