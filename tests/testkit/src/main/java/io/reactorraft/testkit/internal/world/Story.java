package io.reactorraft.testkit.internal.world;

import io.reactorraft.testkit.Happening;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What happened in a simulation: counted, summed up in one number that two runs of a seed must share, told line by line
 * where somebody listens, and the first violation, which ends it.
 */
public final class Story {
    private final VirtualTime time;
    private final @Nullable Consumer<String> listener;
    private final Map<Happening, Long> counts = new EnumMap<>(Happening.class);
    private @Nullable String violation;
    private long digest = 1;
    private boolean diskForgot;

    public Story(VirtualTime time, @Nullable Consumer<String> listener) {
        this.time = time;
        this.listener = listener;
    }

    /** Something happened to {@code who}; {@code a} and {@code b} are what tells it from similar things. */
    public void tell(String who, long a, long b, Supplier<String> text) {
        digest = (digest * 31 + time.now()) * 31 + who.hashCode();
        digest = (digest * 31 + a) * 0x9E3779B97F4A7C15L + b;
        if (listener != null) {
            listener.accept(instant() + " " + who + " " + text.get());
        }
    }

    public void count(Happening happening) {
        counts.merge(happening, 1L, Long::sum);
    }

    /** From now on only faults count: all else rests on disks that forget nothing. */
    public void disksForget() {
        diskForgot = true;
    }

    /** Something that must never happen while disks forget nothing did. The first one counts. */
    public void violation(String what) {
        if (!diskForgot) {
            fault(what);
        }
    }

    /** Something that must never happen did, whatever became of the disks. */
    public void fault(String what) {
        if (violation == null) {
            violation = instant() + " " + what;
            if (listener != null) {
                listener.accept(instant() + " VIOLATION " + what);
            }
        }
    }

    public @Nullable String violation() {
        return violation;
    }

    public long digest() {
        return digest;
    }

    public Map<Happening, Long> counts() {
        return Collections.unmodifiableMap(counts);
    }

    private String instant() {
        Duration now = Duration.ofNanos(time.now());
        long micros = now.toNanosPart() / 1000;
        String fraction = Long.toString(1_000_000 + micros).substring(1);
        return "[" + now.toSeconds() + "." + fraction + "]";
    }

    /** Where in our own code it was thrown. */
    public static String at(Throwable failure) {
        return Arrays.stream(failure.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.reactorraft"))
                .limit(3)
                .map(frame -> " at " + frame)
                .collect(Collectors.joining());
    }
}
