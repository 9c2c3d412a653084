package io.reactorraft.internal.groupstore;

import io.reactorraft.spi.GroupStore;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/** What all memberships of an instance share of their store. */
public final class StoreAccess {

    private final StoreCalls calls;
    private final StoreHealth health;
    private final SharedRecord record;
    private final Blobs blobs;
    private final SavedStates states;
    private final ClaimReader claims;
    private final Secrets secrets;

    /** Calls nothing yet. {@code fatal} ends the node. */
    public StoreAccess(StoreContext context, GroupStore store, String clusterId, Consumer<Throwable> fatal) {
        this.calls = new StoreCalls(context, store, clusterId + "/" + context.groupId());
        this.health = new StoreHealth(context);
        this.record = new SharedRecord(calls, health);
        this.blobs = new Blobs(calls);
        this.states = new SavedStates(context, blobs, fatal);
        this.claims = new ClaimReader(context, blobs);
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

    public ClaimReader claims() {
        return claims;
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
