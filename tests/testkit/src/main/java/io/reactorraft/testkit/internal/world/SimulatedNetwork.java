package io.reactorraft.testkit.internal.world;

import io.reactorraft.proto.Message;
import io.reactorraft.testkit.Happening;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A network in memory between the processes of one simulation. It delays, loses, doubles and overtakes as its {@link
 * Weather} says, can be cut in either direction, and drops what was in flight when a connection is reset.
 *
 * <p>One thread, virtual time.
 */
public final class SimulatedNetwork {
    private static final long LATEST_NOTICE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final VirtualTime time;
    private final Dice dice;
    private final Safety safety;
    private final Story story;
    private final Map<String, SimulatedTransport> stations = new HashMap<>();
    private final Map<String, Spot> spots = new HashMap<>(); // by address
    private final Map<Link, Long> lastArrivals = new HashMap<>();
    private final Map<Link, Long> resets = new HashMap<>();
    private final Set<Link> cut = new HashSet<>();
    private Weather weather = Weather.FAIR;

    /** One direction between two members. */
    record Link(String from, String to) {}

    /** Which process listens at an address, and as which member. They differ for the clone of a machine. */
    private record Spot(String process, String memberId) {}

    public SimulatedNetwork(VirtualTime time, Dice dice, Safety safety, Story story) {
        this.time = time;
        this.dice = dice;
        this.safety = safety;
        this.story = story;
    }

    // --------------------------------------------------------------------------------------------------- its faults

    public void weather(Weather changed) {
        weather = changed;
    }

    /** Nothing goes this way any more, and what was on its way is lost. */
    public void cut(String from, String to) {
        cut.add(new Link(from, to));
    }

    public void heal() {
        cut.clear();
    }

    /** Whether everybody hears everybody. */
    public boolean isWhole() {
        return cut.isEmpty();
    }

    boolean isCut(String from, String to) {
        return cut.contains(new Link(from, to));
    }

    /** What is in flight between these two is lost. */
    public void reset(String one, String other) {
        resets.merge(new Link(one, other), 1L, Long::sum);
        resets.merge(new Link(other, one), 1L, Long::sum);
    }

    /**
     * As a firewall that rejects: nothing goes between these two any more, and whoever dials the other is refused, which
     * looks like the end of its process.
     */
    public void reject(String one, String other) {
        cut(one, other);
        cut(other, one);
        flicker(one, other);
    }

    /**
     * As a proxy that closes what it has accepted: what is in flight is lost, each side takes the other's process for gone,
     * and the connections come back.
     */
    public void flicker(String one, String other) {
        reset(one, other);
        time.after(travel(), () -> gone(one, other));
        time.after(travel(), () -> gone(other, one));
    }

    /** The process ends: whoever is connected to it finds nobody there. */
    public void ended(String id) {
        for (String other : stations.keySet()) {
            if (!other.equals(id) && !isCut(id, other) && !isCut(other, id)) {
                // a connection ends behind what was sent on it
                long last = lastArrivals.getOrDefault(new Link(id, other), 0L);
                time.after(Math.max(travel(), last - time.now()) + 1, () -> gone(other, id));
            }
        }
    }

    private void gone(String observer, String gone) {
        SimulatedTransport there = at(observer);
        if (there != null && there.process().stoppedForNanos() > 0) {
            time.after(there.process().stoppedForNanos(), () -> gone(observer, gone));
        } else if (there != null) {
            story.count(Happening.PROCESS_GONE);
            story.tell(observer, -20, gone.hashCode(), () -> "takes the process of " + gone + " for gone");
            there.gone(gone);
        }
    }

    // ------------------------------------------------------------------------------------------------ its processes

    /** The transport of one start of a process; the one before it is gone. */
    public SimulatedTransport transport(String id, Incarnation process) {
        SimulatedTransport station = new SimulatedTransport(id, process, this);
        stations.put(id, station);
        return station;
    }

    /** The process is found at this address from now on, and nowhere else; not where another one that runs has it. */
    void listens(String id, String memberId, String address) {
        Spot taken = spots.get(address);
        if (taken == null || taken.process().equals(id) || at(taken.process()) == null) {
            spots.values().removeIf(spot -> spot.process().equals(id));
            spots.put(address, new Spot(id, memberId));
        }
    }

    /** The process that answers to this member's id at the address; null: none does. */
    @Nullable
    String processOf(String memberId, String address) {
        Spot spot = spots.get(address);
        return spot == null || !spot.memberId().equals(memberId) ? null : spot.process();
    }

    public @Nullable SimulatedTransport at(String id) {
        SimulatedTransport station = stations.get(id);
        return station == null || station.process().dead() || station.closed() ? null : station;
    }

    @Nullable
    String idAt(String address) {
        Spot spot = spots.get(address);
        return spot == null ? null : spot.process();
    }

    // ------------------------------------------------------------------------------------------------- what it does

    void send(SimulatedTransport from, String groupId, Message message) {
        if (from.process().dead()) {
            return;
        }
        safety.sent(from.id(), message);
        String to = from.processOf(message.getTo());
        Link link = new Link(from.id(), to == null ? message.getTo() : to);
        story.tell(from.id(), message.getTypeValue(), message.getIndex(), () -> Telling.of(message));
        if (to == null || cut.contains(link) || dice.permille(weather.lossPermille())) {
            lost(from, message);
            return;
        }
        if (dice.permille(weather.duplicatePermille())) {
            story.count(Happening.MESSAGE_DUPLICATED);
            carry(link, from, groupId, message);
        }
        carry(link, from, groupId, message);
    }

    private void carry(Link link, SimulatedTransport from, String groupId, Message message) {
        long arrival = time.now() + travel();
        if (weather.inOrder()) {
            arrival = Math.max(arrival, lastArrivals.getOrDefault(link, 0L));
            lastArrivals.put(link, arrival);
        }
        long connection = connection(link);
        time.after(arrival - time.now(), () -> arrive(link, from, groupId, message, connection));
    }

    private void arrive(Link link, SimulatedTransport from, String groupId, Message message, long connection) {
        SimulatedTransport there = at(link.to);
        if (there == null || cut.contains(link) || connection != connection(link)) {
            lost(from, message);
        } else if (there.process().stoppedForNanos() > 0) {
            time.after(
                    there.process().stoppedForNanos() + backlog(link),
                    () -> arrive(link, from, groupId, message, connection));
        } else {
            there.receive(from, groupId, message);
        }
    }

    /** Who was stopped reads its connections one after another, so that news of one may be far behind another's. */
    private static long backlog(Link link) {
        return TimeUnit.MILLISECONDS.toNanos(3L * (link.from.hashCode() & 3));
    }

    /** Senders often hear of a loss, and never soon. */
    private void lost(SimulatedTransport from, Message message) {
        story.count(Happening.MESSAGE_LOST);
        if (dice.permille(700)) {
            time.after(dice.below(LATEST_NOTICE_NANOS), () -> from.lost(message.getTo()));
        }
    }

    long travel() {
        return dice.between(weather.shortestNanos(), weather.longestNanos());
    }

    /** Which connection stands on this link; it changes when the link is reset. */
    long connection(Link link) {
        return resets.getOrDefault(link, 0L);
    }

    boolean losesConnection() {
        return dice.permille(weather.lossPermille() / 4);
    }

    public VirtualTime time() {
        return time;
    }

    Dice dice() {
        return dice;
    }
}
