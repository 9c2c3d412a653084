package io.reactorraft.internal.discovery;

import io.reactorraft.RaftException;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.WaivedAddress;
import io.reactorraft.spi.internal.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the listed addresses for which an operator has said not to wait, by {@code SelfManagedGroup.bootstrapWithout}.
 *
 * <p>A bootstrap needs the agreement of every listed address, so a dead machine that stays listed would prevent it for
 * ever. A waiver is the operator's word that no member runs there. {@code JoinOrBootstrap} then ignores the silence of that
 * address, and {@code RivalGroupWatch} treats the address as unlisted.
 *
 * <p>Instances without a leader pass the waivers on with every question and every answer, because the operator cannot
 * know which instance will bootstrap the group. A waiver ends when there is a leader, when its time is over, or when the
 * list lacks the address and the waiver is as old as the settle time. A waiver belongs to the address, so it also covers a
 * new instance that gets the address before then.
 *
 * <p><b>Threads.</b> The control queue.
 */
public final class WaivedAddresses {

    /**
     * The time for which a waiver lasts beyond the settle time. It must expire, because a later instance may get the
     * same address.
     */
    static final Duration LIFE = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(WaivedAddresses.class);

    private final Instance instance;
    private final InstanceList listing;
    private final long lifeNanos;

    /** The waivers by address. Only addresses that were listed within the settle time are kept, which bounds the map. */
    private final SortedMap<String, Waiver> waivers = new TreeMap<>();

    private record Waiver(long startNanos, long endNanos) {}

    public WaivedAddresses(Instance instance, InstanceList listing) {
        this.instance = instance;
        this.listing = listing;
        this.lifeNanos = LIFE.plus(instance.settings().settle()).toNanos();
    }

    /**
     * Adds a waiver for the address that an operator has typed, either as {@code host:port} or as the host alone.
     *
     * @throws RaftException.Rejected unless the text names exactly one listed address of another instance
     */
    public void add(String typed) {
        String wanted = typed.strip();
        List<String> others = listing.others(listing.latest());
        List<String> named = others.stream()
                .filter(each -> each.equals(wanted) || isHostOf(each, wanted))
                .toList();
        if (named.size() != 1) {
            throw RaftException.Rejected.notAppended(
                    "'" + wanted + "' does not name exactly one of the other listed addresses: " + others);
        }
        put(named.get(0), lifeNanos);
    }

    private static boolean isHostOf(String address, String host) {
        String listed = HostPort.split(address).host();
        return host.equals(listed) || host.equals("[" + listed + "]");
    }

    /** Adopts the waivers in another instance's note. A waiver that is already known is not extended. */
    public void hear(SearchNote note) {
        for (WaivedAddress each : note.getWaivedList()) {
            if (!waivers.containsKey(each.getAddress())
                    && listing.others(listing.latest()).contains(each.getAddress())) {
                put(each.getAddress(), Math.min(lifeNanos, TimeUnit.MILLISECONDS.toNanos(each.getMillisLeft())));
            }
        }
    }

    private void put(String address, long nanos) {
        long now = instance.nanoTime();
        if (waivers.put(address, new Waiver(now, now + nanos)) == null) {
            LOG.warn(
                    "{} does not wait for {} any more, as an operator has said. If a member runs there, two groups may run",
                    instance.settings().groupId(),
                    address);
        }
    }

    /**
     * Returns the waivers to pass on, each with a few seconds less than it has left. Otherwise every hop would add its
     * travel time, and the instances could keep a waiver alive for ever.
     */
    public List<WaivedAddress> toPassOn() {
        forgetOld();
        long soon = instance.nanoTime() + 2 * DiscoveryRequests.TIMEOUT.toNanos();
        return waivers.entrySet().stream()
                .filter(each -> each.getValue().endNanos() - soon > 0)
                .map(each -> WaivedAddress.newBuilder()
                        .setAddress(each.getKey())
                        .setMillisLeft(
                                TimeUnit.NANOSECONDS.toMillis(each.getValue().endNanos() - soon))
                        .build())
                .toList();
    }

    public boolean covers(String address) {
        forgetOld();
        return waivers.containsKey(address);
    }

    /**
     * Returns whether a waiver takes this answer out of a round. A waiver excuses silence, and an instance that never
     * finishes settling or stopping. It never excuses an instance that searches, joins or has a group.
     */
    public boolean excuses(Answer answer) {
        boolean saysNothing =
                answer.note() == null || answer.is(SearchNote.Phase.NOT_YET) || answer.is(SearchNote.Phase.ENDS);
        return saysNothing && covers(answer.address());
    }

    /** Ends all waivers. Called when the group has a leader. */
    public void clear() {
        waivers.clear();
    }

    private void forgetOld() {
        long now = instance.nanoTime();
        waivers.entrySet()
                .removeIf(
                        each -> each.getValue().endNanos() - now <= 0 || hasLeft(each.getKey(), each.getValue(), now));
    }

    /** Look-ups may return lists of different ages. Within the settle time, a list may be too old to name the address. */
    private boolean hasLeft(String address, Waiver waiver, long now) {
        return !listing.latest().contains(address)
                && now - waiver.startNanos() >= instance.settings().settle().toNanos();
    }
}
