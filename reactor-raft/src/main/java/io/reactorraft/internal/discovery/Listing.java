package io.reactorraft.internal.discovery;

import io.reactorraft.Alarm;
import io.reactorraft.Member;
import io.reactorraft.StoreDiscovery;
import io.reactorraft.spi.RaftSchedulers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Looks the list up, and knows what follows from it for this instance: its address, and whether it is listed in time.
 *
 * <p><b>Threads.</b> The control queue; the getters on any thread.
 */
public final class Listing {

    /** From the begin of a look-up to the decision. The settle time has 5 s for it, beyond the age of the oldest list. */
    public static final Duration MAX_ROUND = Duration.ofSeconds(4);

    /** Several times the members that a group can have. */
    static final int MAX_ADDRESSES = 1_024;

    /** From readiness to a list that shows it: one for the age of the list, and one for the probe. */
    static final int SETTLE_TIMES_AFTER_READINESS = 2;

    private final Instance instance;
    private final InstanceSettings settings;
    private long startedNanos;
    private @Nullable Long readyNanos;
    private @Nullable Long probeChangedNanos;
    private boolean followsReadiness;
    private volatile long firstListedNanos;
    private volatile List<String> latest = List.of();
    private volatile @Nullable String address;
    private volatile @Nullable String failure;
    private volatile boolean wasListed;
    private volatile boolean wasOverdue;
    private volatile boolean isMissing;

    Listing(Instance instance) {
        this.instance = instance;
        this.settings = instance.settings();
        this.address = settings.address();
        this.wasListed = settings.discovery() instanceof StoreDiscovery; // it waits for no list
    }

    /** The node starts. */
    public void begin() {
        startedNanos = instance.nanoTime();
    }

    /** Emits the sorted list on the control queue; nothing if the look-up has failed. Fails if the own address is ambiguous. */
    public Mono<List<String>> lookUp() {
        return Mono.defer(() -> {
            boolean isDue =
                    instance.nanoTime() - startedNanos >= settings.settle().toNanos();
            return Mono.defer(settings.discovery()::addresses)
                    .subscribeOn(RaftSchedulers.offTimers())
                    .cancelOn(RaftSchedulers.offTimers())
                    .switchIfEmpty(Mono.error(() -> new IllegalStateException("it completed without a list")))
                    .timeout(MAX_ROUND, instance.threads().timers())
                    .map(Listing::checked)
                    .publishOn(instance.control())
                    .doOnError(error -> failure = reason(error))
                    .onErrorComplete()
                    .delayUntil(this::findOwnAddress)
                    .doOnNext(list -> take(list, isDue));
        });
    }

    private static String reason(Throwable error) {
        return error instanceof TimeoutException
                ? "no answer within " + MAX_ROUND.toSeconds() + " s"
                : Objects.requireNonNullElse(error.getMessage(), error.toString());
    }

    private static List<String> checked(Set<String> addresses) {
        if (addresses.size() > MAX_ADDRESSES) {
            throw new IllegalArgumentException("it has " + addresses.size() + " addresses, more than " + MAX_ADDRESSES);
        }
        return addresses.stream().map(Listing::checked).distinct().sorted().toList();
    }

    private static String checked(String address) {
        try {
            return Member.voter("listed", address.strip()).address();
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("it names '" + address + "', which is not host:port", invalid);
        }
    }

    private Mono<String> findOwnAddress(List<String> list) {
        return address != null
                ? Mono.empty()
                : LocalAddress.among(list, settings.listen())
                        .publishOn(instance.control())
                        .doOnNext(found -> address = found);
    }

    private void take(List<String> list, boolean isDue) {
        latest = list;
        failure = null;
        boolean isNamed = namesThisInstance(list);
        if (isNamed && !wasListed) {
            firstListedNanos = instance.nanoTime();
            followsReadiness = readyNanos != null && !(isLongAgo(readyNanos) && isLongAgo(probeChangedNanos));
            wasListed = true;
        }
        wasOverdue |= isDue && !wasListed;
        isMissing = isDue && !isNamed;
    }

    private boolean isLongAgo(@Nullable Long nanos) {
        return nanos != null
                && instance.nanoTime() - nanos
                        > SETTLE_TIMES_AFTER_READINESS * settings.settle().toNanos();
    }

    public boolean namesThisInstance(List<String> list) {
        String own = address;
        return own != null && list.contains(own);
    }

    /** With a store, the instance chooses its address itself; null: it chooses again. */
    public void chose(@Nullable String own) {
        address = own;
    }

    /** With a store, the members stand for the list. */
    public void recorded(List<String> members) {
        latest = members.stream().sorted().toList();
    }

    /** The list without this instance. */
    public List<String> others(List<String> list) {
        return list.stream().filter(each -> !each.equals(address)).toList();
    }

    public List<String> latest() {
        return latest;
    }

    @Nullable
    public String address() {
        return address;
    }

    /** Whether any list has named this instance. */
    boolean wasListed() {
        return wasListed;
    }

    /** Whether no list named this instance within its settle time. Then the list may hide other instances, too. */
    boolean wasOverdue() {
        return wasOverdue;
    }

    /** The instance has become ready without a group. */
    void becameReady() {
        readyNanos = instance.nanoTime();
    }

    public void probeChanged() {
        probeChangedNanos = instance.nanoTime();
    }

    /** Whether the list may have named this instance because it became ready. Such a list hides those that start or stop. */
    public boolean followsReadiness() {
        return followsReadiness;
    }

    /** Whether the list is not fit for a bootstrap by this instance. */
    public boolean bars() {
        return wasListed ? followsReadiness : wasOverdue;
    }

    /** Whether the list has had its time to name everybody. One that comes late gets the settle time anew. */
    public boolean hasSettled() {
        if (!wasListed) {
            return wasOverdue;
        }
        return !wasOverdue
                || instance.nanoTime() - firstListedNanos >= settings.settle().toNanos();
    }

    /** What is wrong with the list. */
    Optional<Alarm> alarm() {
        String failed = failure;
        if (failed != null) {
            return alarm("cannot look up the list of instances: " + failed
                    + ". No group is bootstrapped until a look-up succeeds. Check the discovery's name and its server");
        }
        if (!isMissing) {
            return Optional.empty();
        }
        return alarm("is not listed: " + whatIsMissing() + " among "
                + latest
                + ", so this instance bootstraps no group yet. On Kubernetes, the service must exist, be headless, select this pod,"
                + " and have publishNotReadyAddresses: true. If the list names this instance by another address, set that as"
                + " its address" + nameOfTheList());
    }

    private String nameOfTheList() {
        List<String> names = settings.discovery().serviceNames();
        return names.isEmpty() ? "" : ". The list is that of the name '" + names.get(0) + "'";
    }

    private String whatIsMissing() {
        String own = address;
        if (own != null) {
            return own + " is not";
        }
        String listen = settings.listen();
        return listen == null
                ? "no address of this machine is"
                : "it listens at " + listen + ", and no address of this machine with that port is";
    }

    private static Optional<Alarm> alarm(String message) {
        return Optional.of(new Alarm(Alarm.Kind.NOT_LISTED, message));
    }
}
