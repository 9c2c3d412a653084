package io.reactorraft.simulation.tables;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.simulation.tables.Release.Parcel;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import reactor.core.publisher.Mono;

/**
 * The part of a {@link Workload} whose classes depend on its {@link Release}. The token of a parcel says whether the parcel must have a
 * label, so any instance can tell that a label was lost. Only one thread may run at a time.
 */
public final class Parcels {
    private static final String LABELLED = "labelled-";
    private static final long MAX_DELAY_MILLIS = 2_000;
    private static final long KEY_NANOS = Duration.ofSeconds(1).toNanos();

    /** With and without the sign bit in each half, on which the two orders of UUIDs differ. */
    private static final List<UUID> KEYS = List.of(new UUID(1, 1), new UUID(1, -1), new UUID(-1, 1), new UUID(-1, -1));

    private final Calls calls;
    private final Tables tables;
    private final Release release;
    private final Register register;
    private final Table<UUID, Parcel> rows;

    public Parcels(Workload workload, Release release, Register register) {
        this.calls = workload.calls();
        this.tables = calls.tables();
        this.release = release;
        this.register = register;
        this.rows = tables.table("parcels", UUID.class, release.type());
        tables.onTimer(release.type(), (parcel, _) -> handle("timer", parcel));
        tables.onEvent(release.type(), (parcel, _) -> Mono.fromRunnable(() -> handle("event", parcel)));
    }

    /** Completes once the group has recorded the classes of this release. */
    public Mono<Void> verify() {
        return calls.untilAnswered(calls.aside(tables.verify().thenReturn(true)))
                .then();
    }

    /** Completes after the workload's {@code stop}, once its calls have ended. */
    public Mono<Void> run() {
        return calls.untilStopped(500, () -> switch ((int) calls.below(8)) {
            case 0, 1 -> rewrite(KEYS.get((int) calls.below(KEYS.size())));
            case 2 -> list();
            case 3, 4 -> setTimer(calls.below(MAX_DELAY_MILLIS));
            case 5 -> emit();
            default -> once();
        });
    }

    /** Sets a timer that is due after all others, and emits its token. */
    public Mono<String> setLastTimer() {
        return calls.untilAnswered(Mono.defer(() -> setTimer(MAX_DELAY_MILLIS)));
    }

    /** Like {@link #setLastTimer}, but completes once it has run. The timers of a later release must not hold it up. */
    public Mono<Void> passWaitingTimers() {
        return setLastTimer()
                .flatMap(token -> calls.untilAnswered(Mono.just(token).filter(register::isHandled)))
                .filter(_ -> register.unhandled().anyMatch(token -> token.startsWith(LABELLED + "timer")))
                .doOnNext(_ -> calls.reached("timer that passes one of a later release"))
                .then();
    }

    private String nextToken(String kind) {
        return (release == Release.NEW ? LABELLED : "") + kind + "-" + calls.nextId();
    }

    private Mono<String> setTimer(long millis) {
        String token = nextToken("timer");
        return promised(token, tables.execute(tx -> tx.after(Duration.ofMillis(millis), token, labelled(token))));
    }

    private Mono<String> emit() {
        String token = nextToken("event");
        return promised(token, tables.execute(tx -> tx.emit(labelled(token))));
    }

    private Mono<String> promised(String token, Mono<Void> call) {
        return calls.aside(call.thenReturn(token)).doOnNext(register::promise);
    }

    private Parcel labelled(String token) {
        return release.parcel(token, "fragile");
    }

    private void handle(String kind, Parcel parcel) {
        if (lacksLabel(parcel)) {
            calls.wrong("the release " + release + " handles a " + kind + " without its property: " + parcel);
        }
        register.handle(parcel.token());
        if (release == Release.NEW) {
            calls.reached(kind + " of the " + (parcel.label() == null ? "old" : "new") + " release in the new release");
        }
    }

    private static boolean lacksLabel(Parcel parcel) {
        return parcel.token().startsWith(LABELLED) && parcel.label() == null;
    }

    /** The old release must keep a label that it cannot see. */
    private Mono<?> rewrite(UUID key) {
        String token = nextToken("row");
        return calls.aside(tables.execute(tx -> {
            boolean keepsLabel = release == Release.OLD
                    && tx.get(rows, key)
                            .filter(row -> row.token().startsWith(LABELLED))
                            .isPresent();
            tx.put(rows, key, labelled(keepsLabel ? LABELLED + "kept-" + token : token));
        }));
    }

    private Mono<?> list() {
        return calls.aside(rows.list().collectList()).doOnNext(listed -> {
            List<UUID> keys = listed.stream().map(Row::key).toList();
            if (!keys.equals(keys.stream().sorted(register.order()).toList())) {
                calls.wrong("the UUIDs are not " + register.nameOfOrder() + ": " + keys);
            } else if (keys.size() > 2) {
                calls.reached("UUIDs " + register.nameOfOrder());
            }
            if (release == Release.NEW) {
                listed.stream().map(Row::value).forEach(this::checkRow);
            }
        });
    }

    private void checkRow(Parcel row) {
        if (lacksLabel(row)) {
            calls.wrong("a row has lost its property: " + row);
        } else if (row.token().startsWith(LABELLED + "kept")) {
            calls.reached("property that the old release has kept");
        }
    }

    /** The clock names the key, so that both releases repeat it. A client that repeats an old request sends no label. */
    private Mono<?> once() {
        String key = "k" + Math.abs(calls.nanos() / KEY_NANOS - calls.below(6));
        String own = release + " " + calls.nextId();
        if (register.hasResult(key) && calls.below(4) == 0) {
            return calls.aside(tables.once("bob", key, release.parcel("other", null), String.class, _ -> own)
                    .doOnNext(_ -> calls.wrong("another request with the key " + key + " is not refused"))
                    .onErrorComplete(RaftException.Rejected.class));
        }
        return calls.aside(tables.once("bob", key, release.parcel(key, null), String.class, _ -> own))
                .doOnNext(result -> {
                    if (!register.firstResult(key, result).equals(result)) {
                        calls.wrong("the request " + key + " has taken effect twice");
                    } else if (!result.startsWith(release.name())) {
                        calls.reached("request that the release " + release + " repeats after the other");
                    }
                });
    }
}
