package io.reactorraft.internal.discovery;

import io.reactorraft.StoreDiscovery;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.groupstore.StoreContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What an instance knows across its memberships. Each component says on which threads it may be used. */
public record InstanceState(
        Listing listing,
        Waivers waivers,
        RolloutReadiness readiness,
        KeptMachines machines,
        Reports reports,
        GroupGap gap,
        Reachability reachability,
        @Nullable StoreAccess store) {

    public static InstanceState of(Instance instance) {
        Listing listing = new Listing(instance);
        RolloutReadiness readiness = new RolloutReadiness(instance, listing);
        StoreAccess store = storeOf(instance);
        return new InstanceState(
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
}
