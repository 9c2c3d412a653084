package io.reactorraft.jobs;

import io.reactorraft.harness.Namespaces;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Two replicas in two zones. The near replica shares its zone with the primary database, and the far replica with the standby. Each of the
 * four has a network namespace. For one thread.
 */
final class Zones {
    private static final List<String> PLACES = List.of("one", "two");

    private final Namespaces machines;
    private final Standby standby;
    private final Map<Instance, String> places = new HashMap<>();
    private final Instance near;
    private final Instance far;

    /** Starts the standby and the replicas, and waits until both replicas vote and the job runs. */
    Zones(Namespaces machines, Replicas replicas, boolean isSynchronous, boolean nearLeads) {
        this.machines = machines;
        this.standby = replicas.database().addStandby(machines, isSynchronous);
        PLACES.forEach(place -> places.put(replicas.launch(command -> machines.in(place, command)), place));
        replicas.scaleTo(2);
        replicas.awaitRuns(1);
        Instance leader = replicas.find("the leader", each -> Boolean.parseBoolean(each.ask(RaftReplica.LEADS)));
        Instance follower = replicas.find("the follower", each -> !each.equals(leader));
        this.near = nearLeads ? leader : follower;
        this.far = nearLeads ? follower : leader;
    }

    static Namespaces machines() {
        return new Namespaces(Map.of(
                "one", "10.79.0.1", "two", "10.79.0.2", Standby.PRIMARY, "10.79.0.3", Standby.STANDBY, "10.79.0.4"));
    }

    Instance near() {
        return near;
    }

    Instance far() {
        return far;
    }

    /** The replicas lose each other last. So only the near replica can break the tie, and the standby never hears of it. */
    void split() {
        cut(place(far), Standby.PRIMARY);
        cut(Standby.STANDBY, Standby.PRIMARY);
        cut(place(near), Standby.STANDBY);
        cut(place(near), place(far));
    }

    /**
     * The primary has ended before the standby is promoted, so there are never two primaries. Its address refuses from then on. Otherwise
     * the driver would wait for that address before it tries the standby, which only makes the round longer.
     */
    void failOver() {
        standby.crashPrimary();
        standby.promote();
        join(place(far), Standby.PRIMARY);
    }

    void heal() {
        join(place(near), Standby.STANDBY);
        join(place(near), place(far));
    }

    private String place(Instance replica) {
        return Objects.requireNonNull(places.get(replica));
    }

    private void cut(String one, String other) {
        machines.cut(one, other);
        machines.cut(other, one);
    }

    private void join(String one, String other) {
        machines.mend(one, other);
        machines.mend(other, one);
    }
}
