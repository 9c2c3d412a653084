package io.reactorraft.internal.discovery;

import io.reactorraft.RaftException;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.WaivedAddress;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listed addresses that an operator has said not to wait for. Instances without a leader pass them on with every question and every answer,
 * since the operator cannot know which instance will bootstrap the group.
 *
 * <p><b>Threads.</b> The control queue.
 */
public final class Waivers {

    /** Beyond the settle time. A later instance may get the same address, so no waiver lasts. */
    static final Duration LIFE = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(Waivers.class);

    private final Instance instance;
    private final Listing listing;
    private final long lifeNanos;
    private final SortedMap<String, Long> endNanos = new TreeMap<>(); // only listed addresses, which bounds it

    public Waivers(Instance instance, Listing listing) {
        this.instance = instance;
        this.listing = listing;
        this.lifeNanos = LIFE.plus(instance.settings().settle()).toNanos();
    }

    /**
     * Takes the operator's word.
     *
     * @throws RaftException.Rejected unless it names one other listed address
     */
    public void add(String typed) {
        String wanted = typed.strip();
        List<String> others = listing.others(listing.latest());
        List<String> named = others.stream()
                .filter(each -> each.equals(wanted) || isHostOf(each, wanted) || isHostOf(each, "[" + wanted + "]"))
                .toList();
        if (named.size() != 1) {
            throw RaftException.Rejected.notAppended(
                    "'" + wanted + "' does not name exactly one of the other listed addresses: " + others);
        }
        put(named.get(0), lifeNanos);
    }

    private static boolean isHostOf(String address, String host) {
        return address.substring(0, address.lastIndexOf(':')).equals(host);
    }

    /** Takes over what another instance was told. */
    public void hear(SearchNote note) {
        for (WaivedAddress each : note.getWaivedList()) {
            if (!endNanos.containsKey(each.getAddress())
                    && listing.others(listing.latest()).contains(each.getAddress())) {
                put(each.getAddress(), Math.min(lifeNanos, TimeUnit.MILLISECONDS.toNanos(each.getMillisLeft())));
            }
        }
    }

    private void put(String address, long nanos) {
        if (endNanos.put(address, instance.nanoTime() + nanos) == null) {
            LOG.warn(
                    "{} does not wait for {} any more, as an operator has said. If a member runs there, two groups may run",
                    instance.settings().groupId(),
                    address);
        }
    }

    /** What to pass on. The last seconds are kept back, or the time of travel would renew a waiver for ever. */
    public List<WaivedAddress> told() {
        forgetOld();
        long soon = instance.nanoTime() + 2 * Questions.TIMEOUT.toNanos();
        return endNanos.entrySet().stream()
                .filter(each -> each.getValue() - soon > 0)
                .map(each -> WaivedAddress.newBuilder()
                        .setAddress(each.getKey())
                        .setMillisLeft(TimeUnit.NANOSECONDS.toMillis(each.getValue() - soon))
                        .build())
                .toList();
    }

    public boolean covers(String address) {
        forgetOld();
        return endNanos.containsKey(address);
    }

    /** Whether the answer is left out of a round: a waiver covers silence, and an instance that never settles. It covers no group. */
    public boolean excuses(Answer answer) {
        boolean saysNothing =
                answer.note() == null || answer.is(SearchNote.Phase.NOT_YET) || answer.is(SearchNote.Phase.ENDS);
        return saysNothing && covers(answer.address());
    }

    /** There is a leader. */
    public void clear() {
        endNanos.clear();
    }

    private void forgetOld() {
        long now = instance.nanoTime();
        endNanos.entrySet()
                .removeIf(
                        each -> each.getValue() - now <= 0 || !listing.latest().contains(each.getKey()));
    }
}
