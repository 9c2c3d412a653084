package io.reactorraft.spring.boot.internal.shedlock;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.spring.boot.internal.shedlock.ShedLockHolds.Hold;
import java.time.Instant;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The changes of ShedLock's entries in the shared map. Each change is tried once, and is safe to repeat after any error. Thread-safe;
 * signals where the map does.
 */
final class ShedLockTable {
    /** Entries that a take removes when the map is full, before it tries again. */
    private static final int REMOVALS_FOR_ROOM = 256;

    private static final int REMOVALS_AT_ONCE = 32;

    private final SharedMap<ShedLockEntry> map;
    private final ShedLockHolds holds;

    ShedLockTable(SharedMap<ShedLockEntry> map, ShedLockHolds holds) {
        this.map = map;
        this.holds = holds;
    }

    /** @param closing asked after the hold is noted: a shutdown either sees the hold, or prevents the write */
    Mono<Boolean> take(Hold hold, Instant until, BooleanSupplier closing) {
        Mono<Boolean> take = map.update(hold.name(), before -> {
                    boolean free =
                            before == null || isUnused(before) || before.id().equals(hold.id());
                    return free && hold.propose(until) && !closing.getAsBoolean()
                            ? new ShedLockEntry(until, hold.id())
                            : before;
                })
                .filter(after -> after.value().id().equals(hold.id()))
                .hasElement();
        return take.onErrorResume(
                RaftException.Rejected.class, full -> sweep(REMOVALS_FOR_ROOM).then(take));
    }

    Mono<Boolean> extend(Hold hold, Instant until) {
        ShedLockEntry next = new ShedLockEntry(until, hold.id());
        return map.update(hold.name(), before -> {
                    boolean held = before != null && before.id().equals(hold.id()) && before.lasts();
                    return held && hold.propose(until) ? next : before;
                })
                .filter(after -> after.value().equals(next))
                .hasElement();
    }

    /** Removes the entry, or shortens it to {@code lockAtLeastFor}. Neither needs room in the map. */
    Mono<Void> unlock(ShedLockUnlock unlock) {
        Mono<Void> release = map.update(unlock.name(), before -> {
                    boolean held = before != null && before.id().equals(unlock.id());
                    return unlessUnused(held ? ShedLockEntry.withoutHolder(unlock.atLeastUntil()) : before);
                })
                .then();
        return unlock.inDoubt() ? overtake(unlock.name()).then(release) : release;
    }

    /**
     * A take whose outcome is unknown may wait in the log, where a read does not see it. Once a later write has been applied or refused,
     * the take has been applied too, or never will be.
     */
    private Mono<Void> overtake(String name) {
        return map.update(
                        name,
                        before ->
                                before == null || !before.lasts() ? ShedLockEntry.withoutHolder(Instant.EPOCH) : before)
                .onErrorComplete(RaftException.Rejected.class)
                .then();
    }

    Mono<Void> removeIfUnused(String name) {
        return map.update(name, this::unlessUnused).then();
    }

    /** Removes up to so many entries that have expired, whoever wrote them, or that this process has abandoned. */
    Mono<Void> sweep(long most) {
        return map.watch()
                .next()
                .flatMapIterable(Map::entrySet)
                .filter(entry -> isUnused(entry.getValue().value()))
                .take(most)
                .flatMap(entry -> removeIfUnused(entry.getKey()), REMOVALS_AT_ONCE)
                .then();
    }

    private @Nullable ShedLockEntry unlessUnused(@Nullable ShedLockEntry entry) {
        return entry == null || isUnused(entry) ? null : entry;
    }

    private boolean isUnused(ShedLockEntry entry) {
        return !entry.lasts() || holds.isAbandoned(entry);
    }
}
