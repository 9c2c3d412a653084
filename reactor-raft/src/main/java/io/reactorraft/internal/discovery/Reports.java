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
 * Says why the instance waits, and that two groups or applications have met: as alarms, and in the log whenever the reason changes.
 *
 * <p><b>Threads.</b> The control queue; the getters on any thread.
 */
public final class Reports {

    /** How long the alarm lasts after two groups have met. */
    static final Duration TWO_GROUPS_LIFE = Duration.ofMinutes(1);

    /** Addresses that one alarm explains. The status has all of them. */
    static final int MAX_EXPLAINED = 5;

    private static final Logger LOG = LoggerFactory.getLogger(Reports.class);

    private final Instance instance;
    private final Listing listing;
    private final RolloutReadiness readiness;
    private final Supplier<List<Alarm>> ofStore;
    private volatile List<DiscoveryStatus.Wait> waits = List.of();
    private volatile boolean waitsForSilence;
    private volatile @Nullable Alarm waiting;
    private volatile @Nullable Meeting meeting;
    private volatile @Nullable Alarm mixed;
    private Optional<Alarm> loggedOfList = Optional.empty();

    private record Meeting(Alarm alarm, long nanos) {}

    public Reports(Instance instance, Listing listing, RolloutReadiness readiness, Supplier<List<Alarm>> ofStore) {
        this.ofStore = ofStore;
        this.instance = instance;
        this.listing = listing;
        this.readiness = readiness;
    }

    /**
     * The instance has no group.
     *
     * @param own what the instance itself waits for, as a sentence; empty: nothing
     * @param isExpected whether the wait is part of every start. Only the wait for a silent address after the settle time is not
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

    /** After each look-up. */
    public void lookedUp(String id) {
        Optional<Alarm> now = listing.alarm();
        if (!now.equals(loggedOfList)) {
            now.ifPresent(alarm -> LOG.warn("{} {}", instance.logPrefix(id), alarm.message()));
        }
        loggedOfList = now;
    }

    /** Web and worker instances may share a group on purpose, so nobody is refused. Members without the tag do not count. */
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

    /** {@code outcome} says what becomes of the two groups. */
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
        return Stream.concat(ofStore.get().stream(), own).toList();
    }

    /** Why a request cannot be served. */
    public String whyNoGroup() {
        return listing.alarm()
                .or(() -> ofStore.get().stream().findFirst())
                .or(() -> Optional.ofNullable(waiting))
                .map(alarm -> "this instance " + alarm.message())
                .orElse("this instance does not have the state of a group yet");
    }
}
