package io.reactorraft.rsocket.internal.network;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Limits the rate of log lines that remote callers can cause. The first line of a kind is logged at once. Later lines
 * are logged at most once a minute, with the number of suppressed lines. Thread-safe.
 */
public final class QuietLog {

    /** The maximum number of kinds with their own rate limit. All further kinds share one limit. */
    public static final int MAX_KINDS = 256;

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

    private final Logger log;
    private final LongSupplier nanoTime;
    private final Map<String, Kind> kinds = new ConcurrentHashMap<>();

    /** Creates a rate limiter that writes to the given logger, and measures time with the given clock. */
    public QuietLog(Logger log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    /** Logs a warning, unless a warning of the same kind was logged within the last minute. */
    public void warn(String kind, String message) {
        say(kind, message, line -> log.warn("{}", line));
    }

    /** Like {@link #warn}, but at INFO level and with a separate rate limit. */
    public void info(String kind, String message) {
        say("info " + kind, message, line -> log.info("{}", line));
    }

    private void say(String kind, String message, Consumer<String> logger) {
        if (kinds.size() >= MAX_KINDS) { // kinds contain peer ids, which keep changing in a self-managed group
            kinds.values().removeIf(each -> nanoTime.getAsLong() - each.next.get() >= PAUSE_NANOS);
        }
        Kind seen = kinds.computeIfAbsent(
                kinds.size() < MAX_KINDS || kinds.containsKey(kind) ? kind : "others",
                name -> new Kind(new AtomicLong(nanoTime.getAsLong()), new AtomicLong()));
        long passedOver = seen.passedOver.getAndIncrement();
        long next = seen.next.get();
        long now = nanoTime.getAsLong();
        if (now - next >= 0 && seen.next.compareAndSet(next, now + PAUSE_NANOS)) {
            seen.passedOver.set(0);
            String line = CONTROL.matcher(message).replaceAll("?"); // prevents a remote caller from forging log lines
            logger.accept(passedOver == 0 ? line : line + " (and " + passedOver + " like it before)");
        }
    }

    /** Resets the rate limit, so that the next warning of this kind is logged immediately. */
    public void forget(String kind) {
        kinds.remove(kind);
    }

    private record Kind(AtomicLong next, AtomicLong passedOver) {}
}
