package io.reactorraft.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The parcels that are on their way between the nodes of a script, in the order in which they were sent. Not for several threads. */
final class Network {
    private final Map<String, List<Parcel>> byAddressee = new HashMap<>();

    void send(Parcel parcel) {
        waitingFor(parcel.shown().getTo()).add(parcel);
    }

    boolean hasParcelsFor(String id) {
        return !waitingFor(id).isEmpty();
    }

    /** Removes the wanted parcels to this node, and returns them. */
    List<Parcel> take(String id, Predicate<Parcel> wanted) {
        List<Parcel> taken = waitingFor(id).stream().filter(wanted).toList();
        waitingFor(id).removeIf(wanted);
        return taken;
    }

    private List<Parcel> waitingFor(String id) {
        return byAddressee.computeIfAbsent(id, first -> new ArrayList<>());
    }
}
