package io.reactorraft.internal.discovery;

import io.reactorraft.StoreDiscovery;
import io.reactorraft.internal.store.StoreAccess;
import io.reactorraft.internal.store.StoreContext;
import io.reactorraft.proto.SearchNote;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What an instance knows across its memberships. Each component says on which threads it may be used. */
record InstanceRecords(
        Listing listing,
        Waivers waivers,
        Readiness readiness,
        KeptMachines machines,
        Reports reports,
        GroupGap gap,
        Reachability reachability,
        @Nullable StoreAccess store) {

    static InstanceRecords of(Instance instance) {
        Listing listing = new Listing(instance);
        Readiness readiness = new Readiness(instance, listing);
        StoreAccess store = storeOf(instance);
        return new InstanceRecords(
                listing,
                new Waivers(instance, listing),
                readiness,
                new KeptMachines(instance),
                new Reports(instance, listing, readiness, store == null ? List::of : store.health()::alarms),
                new GroupGap(),
                new Reachability(),
                store);
    }

    private static @Nullable StoreAccess storeOf(Instance instance) {
        InstanceSettings settings = instance.settings();
        if (!(settings.discovery() instanceof StoreDiscovery discovery)) {
            return null;
        }
        StoreContext context = new StoreContext(
                settings.groupId(),
                settings.config(),
                instance.machines(),
                instance.threads(),
                instance.control(),
                instance.services().metrics());
        return new StoreAccess(context, discovery.store(), settings.clusterId(), instance.lifecycle()::fail);
    }

    /** The source of a new membership. {@code settledNanos}: when the settle time is over. */
    GroupSource source(Instance instance, String id, Supplier<SearchNote> own, long settledNanos) {
        return store == null
                ? new ListSource(instance, this, id, own, settledNanos)
                : new RecordSource(instance, this, store, id, own);
    }
}
