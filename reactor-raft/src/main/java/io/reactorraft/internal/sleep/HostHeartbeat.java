package io.reactorraft.internal.sleep;

import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SleepList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Stands in for the ticks and heartbeats of all sleeping nodes of a host. Once a tick, a <em>round</em> sends the heartbeats that are due to
 * other hosts, and alerts the nodes that have a reason to wake.
 *
 * <p>A round first passes through every thread of the loops. So the host falls silent if one of them is stuck, as its nodes would.
 *
 * <p>A heartbeat travels as a message of one of the groups. So it needs nothing new of the transport, and the other host takes it only from a
 * member that this group has let in.
 *
 * <p><b>Threads.</b> Any. Nothing calls a node or the transport under the lock.
 */
public final class HostHeartbeat {
    /** Nodes of a host that may sleep. Further nodes stay awake, and a heartbeat with more tokens is ignored. */
    static final int MAX_SLEEPERS = 4_096;

    /** Nodes that one round alerts. Those that have lost their leader or their majority come first. */
    static final int MAX_ALERTS = 128;

    private final List<Scheduler> loops;
    private final Scheduler timers;
    private final LongSupplier nanoTime;
    private final SplittableRandom numbers;
    private final Set<Sleeper> sleepers = new LinkedHashSet<>();
    private final Map<String, HostLink> links = new LinkedHashMap<>();
    private final Set<Sleeper> withNews = new LinkedHashSet<>();
    private final AtomicInteger awaitedLoops = new AtomicInteger();
    private @Nullable Pace pace; // null: nobody needs rounds
    private long lateNanos;
    private long sinceNewsNanos;
    private boolean mustReview;
    private boolean isClosed;
    private boolean isStuck;
    private volatile long roundNanos;

    /** {@code loops}: one scheduler for each thread on which loops of the host's nodes run. */
    public HostHeartbeat(List<Scheduler> loops, Scheduler timers, LongSupplier nanoTime, long seed) {
        this.loops = loops;
        this.timers = timers;
        this.nanoTime = nanoTime;
        this.numbers = new SplittableRandom(seed);
    }

    /** Ends the rounds for good, because the host's threads end. */
    public synchronized void close() {
        isClosed = true;
        isStuck = true;
    }

    // ------------------------------------------------------------------------------------------------- for the nodes

    /** A number for a token or a version, which no other sleep or list of any host has. It is never 0. */
    synchronized long newNumber() {
        return numbers.nextLong() | 1;
    }

    /** Begins to follow what the hosts of this node's partners list. False if the node has to stay awake. */
    synchronized boolean add(Sleeper sleeper) {
        if (isStuck || sleepers.size() >= MAX_SLEEPERS) {
            return false;
        }
        sleepers.add(sleeper);
        for (String partner : sleeper.partners) {
            links.computeIfAbsent(partner, first -> new HostLink(sleeper, newNumber()))
                    .add(sleeper);
        }
        Pace before = pace;
        pace = before == null ? sleeper.owner.pace() : before.and(sleeper.owner.pace());
        if (before == null) {
            roundNanos = nanoTime.getAsLong();
            awaitTick(pace);
        }
        return true;
    }

    /** Tells the hosts of the partners that this node agrees to the sleep. */
    synchronized void list(Sleeper sleeper) {
        sleeper.partners.forEach(partner -> link(partner).list(sleeper, newNumber()));
    }

    synchronized void remove(Sleeper sleeper) {
        sleepers.remove(sleeper);
        withNews.remove(sleeper);
        sleeper.partners.forEach(partner -> link(partner).remove(sleeper, newNumber()));
    }

    /** Lets the node sleep if it {@linkplain #isVouchedFor may}. From then on no change of that can pass without an alert. */
    synchronized boolean fallAsleep(Sleeper sleeper) {
        sleeper.isAsleep = isVouchedFor(sleeper);
        return sleeper.isAsleep;
    }

    /** Whether the hosts of all partners list this sleep, and none of them is lost. */
    synchronized boolean isVouchedFor(Sleeper sleeper) {
        for (String partner : sleeper.partners) {
            HostLink link = link(partner);
            if (!link.lists(sleeper) || link.isLost(sleeper.owner.pace())) {
                return false;
            }
        }
        return !isStuck;
    }

    /** The partners whose hosts have listed this sleep, and have then been silent for an election timeout. */
    synchronized List<String> silentPartners(Sleeper sleeper) {
        List<String> silent = new ArrayList<>();
        for (String partner : sleeper.partners) {
            HostLink link = link(partner);
            if (link.isSilent(sleeper.owner.pace()) && link.lists(sleeper)) {
                silent.add(partner);
            }
        }
        return silent;
    }

    /** Takes a heartbeat of another host. One that no node here has a use for is ignored. */
    synchronized void heard(String hostId, SleepList list) {
        HostLink link = links.get(hostId);
        if (link != null && list.getTokensCount() <= MAX_SLEEPERS) {
            mustReview |= link.heard(list);
        }
    }

    /** When the latest round had passed through all loops. */
    public long roundNanos() {
        return roundNanos;
    }

    private HostLink link(String partner) {
        return Objects.requireNonNull(links.get(partner));
    }

    // -------------------------------------------------------------------------------------------------------- rounds

    private void awaitTick(Pace now) {
        try {
            timers.schedule(this::tick, now.tickNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException ended) {
            close();
        }
    }

    private void tick() {
        boolean isLate = awaitedLoops.get() > 0;
        List<Sleeper> unwatched = List.of();
        synchronized (this) {
            Pace now = Objects.requireNonNull(pace);
            if (isClosed) {
                return;
            }
            if (!isLate && sleepers.isEmpty() && links.isEmpty()) {
                pace = null;
                return;
            }
            lateNanos = isLate ? lateNanos + now.tickNanos() : 0;
            if (lateNanos > now.timeoutNanos() / 2 && !isStuck) {
                isStuck = true; // The nodes on the other threads must send their own heartbeats before their peers give
                // up.
                unwatched = List.copyOf(sleepers);
            }
            awaitTick(now);
        }
        unwatched.forEach(HostHeartbeat::alert);
        if (!isLate) {
            passThroughLoops();
        }
    }

    private void passThroughLoops() {
        awaitedLoops.set(loops.size() + 1);
        try {
            loops.forEach(loop -> loop.schedule(this::passedLoop));
        } catch (RejectedExecutionException stopped) {
            close();
        }
    }

    /** The last loop runs the round, and the next round cannot begin before its end. */
    private void passedLoop() {
        if (awaitedLoops.decrementAndGet() == 1) {
            try {
                round();
            } finally {
                awaitedLoops.set(0);
            }
        }
    }

    private void round() {
        roundNanos = nanoTime.getAsLong();
        dueHeartbeats().forEach(Runnable::run);
        List<Sleeper> news = dueForNews().stream()
                .filter(sleeper -> sleeper.isAsleep && sleeper.owner.needsTick().getAsBoolean())
                .toList();
        dueAlerts(news).forEach(HostHeartbeat::alert);
    }

    private synchronized List<Runnable> dueHeartbeats() {
        Pace now = Objects.requireNonNull(pace);
        isStuck = isClosed;
        links.values().removeIf(link -> link.isOver(now));
        List<Runnable> due = new ArrayList<>();
        links.forEach((hostId, link) -> {
            SleepList list = link.pass(now, roundNanos);
            mustReview |= link.isLost(now);
            if (list != null) {
                Sleeper carrier = link.nextCarrier();
                due.add(() -> carrier.owner
                        .send()
                        .accept(Message.newBuilder()
                                .setType(MessageType.MSG_HOST_HEARTBEAT)
                                .setTo(hostId)
                                .setSleepList(list)));
            }
        });
        return due;
    }

    /** All nodes once in an election timeout, and otherwise none. */
    private synchronized List<Sleeper> dueForNews() {
        Pace now = Objects.requireNonNull(pace);
        sinceNewsNanos = sinceNewsNanos >= now.timeoutNanos() ? now.tickNanos() : sinceNewsNanos + now.tickNanos();
        return sinceNewsNanos >= now.timeoutNanos() ? List.copyOf(sleepers) : List.of();
    }

    private synchronized List<Sleeper> dueAlerts(List<Sleeper> news) {
        news.stream().filter(sleepers::contains).forEach(withNews::add);
        if (!mustReview && withNews.isEmpty()) {
            return List.of();
        }
        List<Sleeper> due = new ArrayList<>();
        List<Sleeper> later = new ArrayList<>();
        for (Sleeper sleeper : mustReview ? sleepers : List.<Sleeper>of()) {
            if (sleeper.isAsleep && !isVouchedFor(sleeper)) {
                boolean isUrgent = 2 * silentPartners(sleeper).size() > sleeper.partners.size();
                (isUrgent ? due : later).add(sleeper);
            }
        }
        due.addAll(later);
        mustReview = due.size() > MAX_ALERTS;
        due.addAll(withNews);
        List<Sleeper> first = due.subList(0, Math.min(due.size(), MAX_ALERTS));
        first.forEach(withNews::remove);
        return first;
    }

    private static void alert(Sleeper sleeper) {
        sleeper.owner.alert().run();
    }
}
