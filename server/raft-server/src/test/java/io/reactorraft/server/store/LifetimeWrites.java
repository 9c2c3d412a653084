package io.reactorraft.server.store;

import static io.reactorraft.coordination.internal.state.Commands.end;
import static io.reactorraft.coordination.internal.state.Commands.openForClient;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.Transaction;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Step;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/** Random writes to the store and the map. The keys are few, so that each kind of lifetime replaces each other kind. One thread. */
final class LifetimeWrites {
    private static final List<Long> TTL_SECONDS = List.of(1L, 1L, 2L, 3L, 5L, 8L, 20L, 600L, 7_200L, 200_000L);
    private static final int KEYS = 12;

    private final SimulatedWorld world;
    private final LifetimeLedger ledger;
    private long session = 1; // of a client that sends no heartbeats; it may have ended
    private int lonelyKeys;

    LifetimeWrites(SimulatedWorld world, LifetimeLedger ledger) {
        this.world = world;
        this.ledger = ledger;
    }

    private Duration anyTtl() {
        return Duration.ofSeconds(world.oneOf(TTL_SECONDS));
    }

    /** Puts a key that no other write touches, so only its deadline can end it. */
    void putLonelyKey(LifetimeProcess via) {
        String key = "lonely/" + lonelyKeys++;
        Duration ttl = anyTtl();
        via.send(commit(via, put(key, ledger.expiringValue(ttl)).setTtlMillis(ttl.toMillis())));
        SharedMap<String> map = via.map();
        if (map != null) {
            via.send(map.put(key, ledger.expiringValue(ttl), ttl));
        }
    }

    void writeAnything(LifetimeProcess via) {
        String key = "key/" + world.between(1, KEYS);
        SharedMap<String> map = via.map();
        via.send(map != null && world.percent(50) ? writeMap(via, map, key, anyTtl()) : writeStore(via, key, anyTtl()));
    }

    private Mono<?> writeStore(LifetimeProcess via, String key, Duration ttl) {
        return switch ((int) world.between(0, 12)) {
            case 0 ->
                via.node()
                        .propose(Commands.put(
                                Key.of(key), ByteString.copyFromUtf8(ledger.permanentValue()), Commands.always()));
            case 1, 2 -> commit(via, put(key, ledger.keepingValue()).setKeep(true));
            case 3, 4 -> commit(via, put(key, ledger.sessionValue(session)).setSession(session));
            case 5 ->
                via.backend()
                        .propose(openForClient("client", LifetimeProcess.SESSION_TIME.toMillis(), 0))
                        .doOnNext(opened -> session = opened.getNumber());
            case 6 ->
                world.percent(50)
                        ? via.backend().propose(end(session))
                        : commit(via, Transactions.deletePrefix(ByteString.copyFromUtf8(key)));
            case 7 -> {
                String value = ledger.expiringValue(ttl);
                KeyTransaction.Builder both = KeyTransaction.newBuilder()
                        .addChecks(Transactions.check(Key.of(key).bytes(), Commands.present()));
                LifetimeLedger.PAIR.forEach(
                        each -> both.addSteps(put(each, value).setTtlMillis(ttl.toMillis())));
                yield via.proposeUnderFifthRules(Commands.transaction(both.build()));
            }
            case 8 -> via.node().propose(StoreFixture.hashRequest());
            case 9 -> via.proposeUnderFifthRules(Commands.compact(Long.MAX_VALUE));
            default -> commit(via, put(key, ledger.expiringValue(ttl)).setTtlMillis(ttl.toMillis()));
        };
    }

    private Mono<?> writeMap(LifetimeProcess via, SharedMap<String> map, String key, Duration ttl) {
        return switch ((int) world.between(0, 9)) {
            case 0 -> map.put(key, ledger.permanentValue());
            case 1 ->
                map.transaction().putKeepingLifetime(key, ledger.keepingValue()).commit();
            case 2 -> map.update(key, before -> ledger.keepingValue());
            case 3, 4 -> Mono.fromRunnable(world.percent(75) ? via::register : via::unregister);
            case 5 ->
                world.percent(50)
                        ? map.remove(key)
                        : map.transaction().deletePrefix("pair/").commit();
            case 6 -> {
                String value = ledger.expiringValue(ttl);
                Transaction<String> both = map.transaction().ifPresent(key);
                LifetimeLedger.PAIR.forEach(each -> both.put(each, value, ttl));
                yield both.commit();
            }
            default -> map.put(key, ledger.expiringValue(ttl), ttl);
        };
    }

    private static Step.Builder put(String key, String value) {
        return Transactions.put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
    }

    private static Mono<Result> commit(LifetimeProcess via, Step.Builder step) {
        return via.proposeUnderFifthRules(
                Commands.transaction(KeyTransaction.newBuilder().addSteps(step).build()));
    }
}
