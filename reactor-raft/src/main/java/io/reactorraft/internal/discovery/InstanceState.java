package io.reactorraft.internal.discovery;

import io.reactorraft.StoreDiscovery;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.groupstore.StoreContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Bundles the mutable knowledge that an instance keeps from one membership to the next. For example, a survivor must
 * still know which state it holds, and an instance that was ready must stay ready.
 *
 * <p>{@code Memberships} makes one bundle, and passes it to each membership with its search and its watch. The fixed
 * context is in {@link Instance}. Each component's class says on which threads it may be used.
 *
 * @param store the access to the group's store, or null if the discovery has no store
 */
public record InstanceState(
        InstanceList listing,
        WaivedAddresses waivers,
        RolloutReadiness readiness,
        StateBetweenGroups machines,
        DiscoveryAlarms reports,
        OnlyGroupTimer gap,
        Reachability reachability,
        @Nullable StoreAccess store) {

    public static InstanceState of(Instance instance) {
        InstanceList listing = new InstanceList(instance);
        RolloutReadiness readiness = new RolloutReadiness(instance, listing);
        StoreAccess store = storeOf(instance);
        return new InstanceState(
                listing,
                new WaivedAddresses(instance, listing),
                readiness,
                new StateBetweenGroups(instance),
                new DiscoveryAlarms(instance, listing, readiness, store == null ? List::of : store.health()::alarms),
                new OnlyGroupTimer(),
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
