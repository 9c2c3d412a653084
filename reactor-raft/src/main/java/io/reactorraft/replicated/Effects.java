package io.reactorraft.replicated;

import io.reactorraft.proto.CommandEffects;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records which commands in the log took effect, and how. The log itself does not say so: a command may have been
 * rejected, skipped or repeated, and its time and version depend on earlier entries. With this record, a command can be
 * read from the log again as {@code apply} got it.
 *
 * <p>All replicas record the same, but each forgets what its own log has lost. A snapshot that replaces the state brings a new object.
 *
 * <p><b>Threads.</b> The apply thread writes, and any thread reads.
 */
public final class Effects {
    /** Stands for the index of a command that has not come yet. */
    public static final long NONE = Long.MAX_VALUE;

    /** The entries before the log's first whose bits are kept for a check. The log of an older release has no checks. */
    static final long MAX_KEPT_FOR_CHECKS = 131_072;

    private final Map<String, PartEffects> parts = new TreeMap<>();
    private final Steps leastTimes = new Steps();

    /** From each entry that was passed over to the entry that said so. Some member may have applied what lies between. */
    private final TreeMap<Long, Long> skips = new TreeMap<>();

    private long knownAfter;
    private volatile long doubtfulUpTo;
    private long checkedUpTo = NONE;
    private volatile @Nullable Difference difference;
    private boolean awaitsOrigin;
    private volatile long origin;
    private volatile Object edition = new Object();
    private volatile boolean isReplaced;

    /**
     * A command that took effect.
     *
     * @param leastTimeMillis its time was the later of this time and the stamp of its entry
     */
    public record Effect(long index, long leastTimeMillis, int version) {}

    /** The commands that took effect in any part. Bit n stands for the entry at index {@code after + 1 + n}. */
    public record Accepted(long after, long last, BitSet bits) {}

    /** This member has found that the record differs from the group's. That lasts as long as the state, also through a restart. */
    public record Difference(String memberId, String message) {}

    /** Knows nothing of the entries up to this index. */
    public Effects(long knownAfter) {
        this.knownAfter = knownAfter;
    }

    /** Of a log that no leader has written to yet. */
    public static Effects atTheBeginning(long knownAfter) {
        Effects effects = new Effects(knownAfter);
        effects.begunAnew();
        return effects;
    }

    /** The group was founded or forced. Its next leader's mark becomes its origin. */
    public synchronized void begunAnew() {
        awaitsOrigin = true;
        origin = 0;
    }

    /** A leader has begun its term with this random mark. */
    public synchronized void led(long mark) {
        if (awaitsOrigin) {
            awaitsOrigin = false;
            origin = mark;
        }
    }

    /** Tells this beginning of the group from others on the same disks. It is 0 if it is not known: releases up to 0.5 do not keep it. */
    public long origin() {
        return origin;
    }

    /** Changes when {@link #undoneAt} may answer otherwise for an index that is applied. Each object of this class has its own. */
    public Object edition() {
        return edition;
    }

    /** A snapshot has replaced the state. After a skip, this record may have commands that are undone. */
    public void replaced() {
        isReplaced = true;
    }

    public boolean isReplaced() {
        return isReplaced;
    }

    /** The state machine of this part has returned from the command. The application's own state machine is the part without a name. */
    public synchronized void applied(String part, long index, long stampMillis, long timeMillis, int version) {
        parts.computeIfAbsent(part, name -> new PartEffects()).add(index, version);
        if (Math.max(stampMillis, leastTimes.latest()) != timeMillis) {
            leastTimes.set(index, timeMillis);
        }
    }

    /** This replica passes over the entry. The entry that says so comes later. */
    public void passedOver(long index) {
        skipped(index, NONE);
    }

    /** The entry at {@code skipIndex} has every replica pass over the entry at {@code index}. */
    public synchronized void skipped(long index, long skipIndex) {
        if (skipIndex != NONE && !skips.containsKey(index)) { // a snapshot without effects has passed over it
            edition = new Object();
        }
        skips.merge(index, skipIndex, Math::min);
        if (skips.size() > RuntimeState.MAX_PASSED_OVER) {
            Map.Entry<Long, Long> oldest = skips.pollFirstEntry();
            knownAfter = Math.max(knownAfter, oldest.getValue() == NONE ? index : oldest.getValue());
        }
    }

    /** A skipped entry whose effect somebody may have seen who has come as far as this index; 0: there is none. */
    public synchronized long undoneAt(long index) {
        for (Map.Entry<Long, Long> skip : skips.headMap(index, true).entrySet()) {
            if (index < skip.getValue()) {
                return skip.getKey();
            }
        }
        return 0;
    }

    /** The index of the next command of this part, or {@link #NONE}. If that command is not known, some index of an unknown entry. */
    public synchronized long next(String part, long after) {
        if (after < knownAfter) {
            return knownAfter;
        }
        PartEffects known = parts.get(part);
        return known == null ? NONE : known.next(after);
    }

    /** The commands of this part from the one at {@code first} up to the index {@code last}. Empty if the first one is not known. */
    @SuppressWarnings("MixedMutabilityReturnType") // callers only read the result
    public synchronized List<Effect> from(String part, long first, long last) {
        PartEffects known = parts.get(part);
        if (first <= knownAfter || known == null || known.isForgotten(first)) {
            return List.of();
        }
        List<Effect> found = new ArrayList<>();
        for (long index = first; index <= last; index = known.next(index)) {
            found.add(new Effect(index, leastTimes.at(index), known.version(index)));
        }
        return found;
    }

    /** The record up to this index may differ from the group's for a harmless reason. */
    public synchronized void doubt(long index) {
        doubtfulUpTo = Math.max(doubtfulUpTo, index);
    }

    public void differs(Difference found) {
        difference = found;
    }

    public @Nullable Difference difference() {
        return difference;
    }

    /** The entries after this index wait for their check, even if the log loses them before. */
    public synchronized void checkedUpTo(long index) {
        checkedUpTo = index;
    }

    public long doubtfulUpTo() {
        return doubtfulUpTo;
    }

    /**
     * The commands that took effect in this range. The answer begins later if the first entries are unknown, forgotten or doubtful, and
     * ends earlier if it would cover more than {@code maxEntries}.
     */
    public synchronized Accepted accepted(long after, long upTo, int maxEntries) {
        long certainAfter = Math.max(after, Math.max(knownAfter, doubtfulUpTo));
        for (PartEffects part : parts.values()) {
            certainAfter = Math.max(certainAfter, part.lastForgotten());
        }
        long last = Math.min(upTo, certainAfter + maxEntries);
        BitSet bits = new BitSet();
        if (certainAfter < last) {
            for (PartEffects part : parts.values()) {
                part.copyInto(bits, certainAfter + 1, last);
            }
        }
        return new Accepted(certainAfter, last, bits);
    }

    /** The log begins at this index now. Of the earlier commands, each part remembers its last one. */
    public synchronized void forgetBefore(long index) {
        long first = Math.max(index - MAX_KEPT_FOR_CHECKS, Math.min(index, checkedUpTo));
        parts.values().forEach(part -> part.forgetBefore(first));
        leastTimes.forgetBefore(first);
    }

    /** Whether nothing is known of the entries up to this index, so that a snapshot there has nothing to say. */
    public synchronized boolean isBlankUpTo(long index) {
        return index <= knownAfter && skips.isEmpty();
    }

    public synchronized CommandEffects capture() {
        CommandEffects.Builder captured = CommandEffects.newBuilder()
                .setKnownAfter(knownAfter)
                .setDoubtfulUpTo(doubtfulUpTo)
                .addAllTimes(leastTimes.capture())
                .addAllSkips(Steps.capture(skips));
        Difference found = difference;
        if (found != null) {
            captured.setDifferingMember(found.memberId()).setDifference(found.message());
        }
        if (awaitsOrigin || origin != 0) {
            captured.setOrigin(origin);
        }
        parts.forEach((name, part) -> captured.addParts(part.capture(name)));
        return captured.build();
    }

    public static Effects of(CommandEffects captured) {
        Effects effects = new Effects(captured.getKnownAfter());
        effects.doubtfulUpTo = captured.getDoubtfulUpTo();
        if (!captured.getDifferingMember().isEmpty()) {
            effects.difference = new Difference(captured.getDifferingMember(), captured.getDifference());
        }
        effects.origin = captured.getOrigin();
        effects.awaitsOrigin = captured.hasOrigin() && captured.getOrigin() == 0;
        effects.leastTimes.restore(captured.getTimesList());
        captured.getSkipsList().forEach(skip -> effects.skips.put(skip.getIndex(), skip.getValue()));
        captured.getPartsList().forEach(part -> effects.parts.put(part.getPart(), PartEffects.of(part)));
        return effects;
    }
}
