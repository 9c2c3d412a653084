package io.reactorraft.rsocket;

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

    /** Kinds that are told apart; whatever comes beyond shares one. */
    static final int MAX_KINDS = 256;

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

    private final Logger log;
    private final LongSupplier nanoTime;
    private final Map<String, Kind> kinds = new ConcurrentHashMap<>();

    /** Writes into this log, by this clock. */
    public QuietLog(Logger log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    /** Says it, unless something of the kind was said within the last minute. */
    public void warn(String kind, String message) {
        say(kind, message, line -> log.warn("{}", line));
    }

    /** The same for what is no fault. It holds back no warning of its kind. */
    void info(String kind, String message) {
        say("info " + kind, message, line -> log.info("{}", line));
    }

    private void say(String kind, String message, Consumer<String> logger) {
        if (kinds.size() >= MAX_KINDS) { // kinds name peers, and a self-managed group has ever new ones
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
            String line =
                    CONTROL.matcher(message).replaceAll("?"); // a stranger's text must not look like lines of ours
            logger.accept(passedOver == 0 ? line : line + " (and " + passedOver + " like it before)");
        }
    }

    /** Forgets the kind: the next of it is logged at once. */
    void forget(String kind) {
        kinds.remove(kind);
    }

    private record Kind(AtomicLong next, AtomicLong passedOver) {}
}
