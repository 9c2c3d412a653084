package io.reactorraft.internal.discovery;

import io.reactorraft.Alarm;
import io.reactorraft.StoreDiscovery;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Looks up the list of instances, and remembers the latest list, this instance's own address, and whether the list
 * named this instance in time.
 *
 * <p>A bootstrap is safe only if the list names every running instance. An instance cannot check that for others, but
 * it sees how the list treats the instance itself. A list that names it late, or only after it has become ready, may
 * hide other instances too. This class then delays a bootstrap ({@link #hasSettled}) or forbids it ({@link #bars}). It
 * also supplies the alarm {@code NOT_LISTED}.
 *
 * <p>{@code JoinOrBootstrap} and {@code RivalGroupWatch} look the list up in each round. With a store nothing is looked up, and
 * this class only holds the chosen address and the addresses of the members.
 *
 * <p><b>Threads.</b> The control queue. The getters that read only volatile fields may be called on any thread.
 */
public final class InstanceList {

    /**
     * The longest time from the start of a look-up to a bootstrap, and also the timeout of a look-up. It fits into
     * {@link #FRESH_LOOK_UP}.
     */
    public static final Duration MAX_ROUND = Duration.ofSeconds(4);

    /**
     * The time by which the settle time must exceed the age of the oldest list. So a look-up that began within this time
     * names every running instance that has settled.
     */
    static final Duration FRESH_LOOK_UP = Duration.ofSeconds(5);

    /** A longer list fails the look-up. The limit is several times the number of members that a group can have. */
    static final int MAX_ADDRESSES = 1_024;

    /**
     * The number of settle times within which a list of ready instances is expected to show a newly ready instance: one
     * for the age of the list, and one for the platform's readiness probe.
     */
    static final int SETTLE_TIMES_AFTER_READINESS = 2;

    private final Instance instance;
    private final InstanceSettings settings;
    private long startedNanos;

    /** The time at which the node became ready without a group, or null if that has not happened. */
    private @Nullable Long readyNanos;

    /** The time of the latest call of {@code SelfManagedGroup.readinessChanged}, or null if there was none. */
    private @Nullable Long probeChangedNanos;

    /** Whether the first list that named this instance may have done so only because the instance became ready. */
    private boolean followsReadiness;

    /** The start of the latest successful look-up, or null if there was none. */
    private @Nullable Long lookedUpNanos;

    private volatile long firstListedNanos;
    private volatile List<String> latest = List.of();
    private volatile @Nullable String address;

    /** The reason why the latest look-up failed, or null if it succeeded. */
    private volatile @Nullable String failure;

    /** Whether any list has named this instance. Never reset. */
    private volatile boolean wasListed;

    /** Whether a look-up after the settle time showed that no list had named this instance yet. Never reset. */
    private volatile boolean wasOverdue;

    /** Whether the latest list lacks this instance although the settle time is over. This raises the alarm. */
    private volatile boolean isMissing;

    InstanceList(Instance instance) {
        this.instance = instance;
        this.settings = instance.settings();
        this.address = settings.address();
        // An instance with a store waits for no list.
        this.wasListed = settings.discovery() instanceof StoreDiscovery;
    }

    /** Records the start of the node, from which the list has one settle time to name this instance. */
    public void begin() {
        startedNanos = instance.nanoTime();
    }

    /**
     * Looks the list up, and emits it sorted on the control queue. If the look-up fails, records the reason for the
     * alarm and completes empty. Fails only if several listed addresses could be this instance's own.
     */
    public Mono<List<String>> lookUp() {
        return Mono.defer(() -> {
            long beganNanos = instance.nanoTime();
            // The discovery may be the application's code, so it is kept off the threads of the timers.
            return Mono.defer(settings.discovery()::addresses)
                    .subscribeOn(RaftSchedulers.offTimers())
                    .cancelOn(RaftSchedulers.offTimers())
                    .switchIfEmpty(Mono.error(() -> new IllegalStateException("it completed without a list")))
                    .timeout(MAX_ROUND, instance.threads().timers())
                    .map(InstanceList::checked)
                    .publishOn(instance.control())
                    .doOnError(error -> failure = reason(error))
                    .onErrorComplete()
                    .delayUntil(this::findOwnAddress)
                    .doOnNext(list -> take(list, beganNanos));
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
        return addresses.stream().map(InstanceList::checked).distinct().sorted().toList();
    }

    private static String checked(String address) {
        try {
            HostPort.split(address.strip()); // no stricter, or one useless address would hide all others
            return address.strip();
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "it names '" + address + "', which is not host:port: " + HostPort.objectionTo(address.strip()),
                    invalid);
        }
    }

    private Mono<String> findOwnAddress(List<String> list) {
        return address != null
                ? Mono.empty()
                : LocalAddress.among(list, settings.listen())
                        .publishOn(instance.control())
                        .doOnNext(found -> address = found);
    }

    /** Records the list of a look-up that began at this time. */
    private void take(List<String> list, long beganNanos) {
        boolean isDue = beganNanos - startedNanos >= settings.settle().toNanos();
        latest = list;
        lookedUpNanos = beganNanos;
        failure = null;
        boolean isNamed = namesThisInstance(list);
        if (isNamed && !wasListed) {
            firstListedNanos = instance.nanoTime();
            // Readiness is ruled out as the cause only if both the node and the application became ready long ago. An
            // application that starts slowly passes its probe much later than its node becomes ready.
            followsReadiness = readyNanos != null && !(isLongAgo(readyNanos) && isLongAgo(probeChangedNanos));
            wasListed = true;
        }
        wasOverdue |= isDue && !wasListed;
        isMissing = isDue && !isNamed;
    }

    /** Returns whether a list would have shown an event of this time earlier. An unknown time is not long ago. */
    private boolean isLongAgo(@Nullable Long nanos) {
        return nanos != null
                && instance.nanoTime() - nanos
                        > SETTLE_TIMES_AFTER_READINESS * settings.settle().toNanos();
    }

    public boolean namesThisInstance(List<String> list) {
        String own = address;
        return own != null && list.contains(own);
    }

    /**
     * Returns whether the list has dropped an instance that has settled. Only a fresh look-up can show that, because an
     * older look-up may be from before that instance started.
     */
    public boolean hasDropped(String settled) {
        return lookedUpNanos != null
                && instance.nanoTime() - lookedUpNanos <= FRESH_LOOK_UP.toNanos()
                && !latest.contains(settled);
    }

    /** Sets the address that an instance with a store has chosen. Null makes the next membership choose again. */
    public void chose(@Nullable String own) {
        address = own;
    }

    /** Sets the addresses of the members, which take the place of the list if the group has a store. */
    public void recorded(List<String> members) {
        latest = members.stream().sorted().toList();
    }

    /** Returns the list without this instance's own address. */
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

    /** Returns whether any list has named this instance. */
    boolean wasListed() {
        return wasListed;
    }

    /** Returns whether no list named this instance within its settle time. Such a list may hide other instances too. */
    boolean wasOverdue() {
        return wasOverdue;
    }

    /** Records that the instance has become ready without a group. */
    void becameReady() {
        readyNanos = instance.nanoTime();
    }

    /** Records that the application starts its node, or that its readiness probe has begun to pass. */
    public void probeChanged() {
        probeChangedNanos = instance.nanoTime();
    }

    /**
     * Returns whether the list may have named this instance only because the instance became ready. Such a list hides
     * the instances that are starting or stopping, and those instances may have a group.
     */
    public boolean followsReadiness() {
        return followsReadiness;
    }

    /**
     * Returns whether the list is too doubtful for this instance to bootstrap a group. A list that was merely late bars
     * the instance only until it names the instance.
     */
    public boolean bars() {
        return wasListed ? followsReadiness : wasOverdue;
    }

    /**
     * Returns whether this instance has finished waiting for the list. If the list named the instance late, the settle
     * time begins again at that moment, because other instances may still see older lists. The ordinary settle time is
     * checked by {@code BootstrapRule}.
     */
    public boolean hasSettled() {
        if (!wasListed) {
            // An overdue instance is barred from bootstrapping, but it may agree to another instance's bootstrap.
            return wasOverdue;
        }
        return !wasOverdue
                || instance.nanoTime() - firstListedNanos >= settings.settle().toNanos();
    }

    /** Returns an alarm if the latest look-up has failed, or if the list lacks this instance after the settle time. */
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
