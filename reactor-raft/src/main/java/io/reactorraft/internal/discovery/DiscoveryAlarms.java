package io.reactorraft.internal.discovery;

import io.reactorraft.Alarm;
import io.reactorraft.Discovery;
import io.reactorraft.DiscoveryStatus;
import io.reactorraft.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator why this instance has no group, that two groups have met, or that two applications share one
 * group.
 *
 * <p>The searches and the watches report their findings in every round. This class keeps the latest findings as alarms
 * for the node's status, and logs a finding only when it changes, so that a long wait does not flood the log. It
 * decides nothing.
 *
 * <p><b>Threads.</b> The control queue. The getters may be called on any thread.
 */
public final class DiscoveryAlarms {

    /** The time for which the alarm stays after two groups have last met. */
    static final Duration TWO_GROUPS_LIFE = Duration.ofMinutes(1);

    /** The number of addresses that one alarm explains. The discovery's status has all addresses. */
    static final int MAX_EXPLAINED = 5;

    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryAlarms.class);

    private final Instance instance;
    private final InstanceList listing;
    private final RolloutReadiness readiness;
    private final Supplier<List<Alarm>> storeAlarms;
    private volatile List<DiscoveryStatus.Wait> waits = List.of();

    /** Whether the present wait is unexpected. With a list, the usual cause is a silent address. */
    private volatile boolean waitsForSilence;

    /** The alarm that says why the instance has no group, or null if the instance does not wait. */
    private volatile @Nullable Alarm waiting;

    /** The latest meeting with a second group, or null if there was none. */
    private volatile @Nullable Meeting meeting;

    /** The alarm about several applications in this group, or null if there is no such alarm. */
    private volatile @Nullable Alarm mixed;

    /** The list's alarm after the previous look-up, kept so that the same alarm is not logged again. */
    private Optional<Alarm> loggedListAlarm = Optional.empty();

    private record Meeting(Alarm alarm, long nanos) {}

    public DiscoveryAlarms(
            Instance instance, InstanceList listing, RolloutReadiness readiness, Supplier<List<Alarm>> storeAlarms) {
        this.storeAlarms = storeAlarms;
        this.instance = instance;
        this.listing = listing;
        this.readiness = readiness;
    }

    /**
     * Reports that the instance has no group, and why.
     *
     * @param own a sentence about the instance's own reason to wait, or empty if it has none
     * @param addresses the other instances for which it waits
     * @param isExpected whether the wait is normal, and is logged as INFO. A wait that may need an operator, as for a
     *     silent address after the settle time, is logged as a warning.
     */
    public void waits(String id, String own, List<DiscoveryStatus.Wait> addresses, boolean isExpected) {
        List<String> sentences = new ArrayList<>(List.of("has no group."));
        if (!own.isEmpty()) {
            sentences.add(own);
        }
        addresses.stream().limit(MAX_EXPLAINED).forEach(each -> sentences.add(each.reason()));
        if (addresses.size() > MAX_EXPLAINED) {
            sentences.add("It waits for " + (addresses.size() - MAX_EXPLAINED) + " more addresses.");
        }
        if (!readiness.reason().isEmpty()) {
            sentences.add(readiness.reason());
        }
        Alarm now = new Alarm(Alarm.Kind.NOT_FOUNDED, String.join(" ", sentences));
        if (!now.equals(waiting)) {
            if (isExpected) {
                LOG.info("{} {}", instance.logPrefix(id), now.message());
            } else {
                LOG.warn("{} {}", instance.logPrefix(id), now.message());
            }
        }
        waits = List.copyOf(addresses);
        waiting = now;
        mixed = null;
        waitsForSilence = !isExpected;
    }

    public void waitsNoLonger() {
        waits = List.of();
        waiting = null;
        waitsForSilence = false;
    }

    /** Logs the list's alarm if that alarm has changed. Called after each look-up. */
    public void lookedUp(String id) {
        Optional<Alarm> now = listing.alarm();
        if (!now.equals(loggedListAlarm)) {
            now.ifPresent(alarm -> LOG.warn("{} {}", instance.logPrefix(id), alarm.message()));
        }
        loggedListAlarm = now;
    }

    /**
     * Raises an alarm if the members are tagged with the names of different applications. No member is refused, because
     * web and worker instances may share a group on purpose. Members without the tag are ignored.
     */
    public void members(String id, List<Member> members) {
        List<String> names = members.stream()
                .flatMap(member -> Stream.ofNullable(member.tags().get(Discovery.APPLICATION_TAG)))
                .distinct()
                .sorted()
                .toList();
        Alarm now = names.size() < 2
                ? null
                : new Alarm(
                        Alarm.Kind.MIXED_APPLICATIONS,
                        "the applications " + names
                                + " form one group, and share its state and its locks. If they are meant to, set"
                                + " their cluster id to its present value, '"
                                + instance.settings().clusterId()
                                + "'. Otherwise give each a discovery name and a cluster id of its own");
        if (now != null && !now.equals(mixed)) {
            LOG.warn("{}: {}", instance.logPrefix(id), now.message());
        }
        mixed = now;
    }

    /** Reports that this instance has met a second group. {@code outcome} says what becomes of the two groups. */
    public void twoGroups(String id, String outcome) {
        Alarm now = new Alarm(
                Alarm.Kind.TWO_GROUPS,
                "has met a second group. " + outcome
                        + ". Check whether the list has dropped a running instance, or one was waived");
        if (!twoGroups().equals(Optional.of(now))) {
            LOG.error("{} {}", instance.logPrefix(id), now.message());
        }
        meeting = new Meeting(now, instance.nanoTime());
    }

    private Optional<Alarm> twoGroups() {
        return Optional.ofNullable(meeting)
                .filter(met -> instance.nanoTime() - met.nanos() < TWO_GROUPS_LIFE.toNanos())
                .map(Meeting::alarm);
    }

    public List<DiscoveryStatus.Wait> waitsFor() {
        return waits;
    }

    public boolean waitsForSilentAddress() {
        return waitsForSilence;
    }

    public List<Alarm> alarms() {
        Stream<Alarm> own = Stream.of(
                        listing.alarm(), Optional.ofNullable(waiting), twoGroups(), Optional.ofNullable(mixed))
                .flatMap(Optional::stream);
        return Stream.concat(storeAlarms.get().stream(), own).toList();
    }

    /** Returns the message for a request that is refused because the instance has no group. */
    public String whyNoGroup() {
        return listing.alarm()
                .or(() -> storeAlarms.get().stream().findFirst())
                .or(() -> Optional.ofNullable(waiting))
                .map(alarm -> "this instance " + alarm.message())
                .orElse("this instance does not have the state of a group yet");
    }
}
