package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.client.Change;
import io.reactorraft.client.Commit;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.ChangeCause;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.MapChange;
import io.reactorraft.coordination.OnDelete;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.TransactionResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;

/** The Java client registers keys at a real server, and its shared map has transactions, lifetimes and changes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ClientLifetimesTest {
    private final List<RaftClient> clients = new ArrayList<>();
    private ServersForClients servers;
    private KeyClient http;

    @BeforeAll
    void start(@TempDir Path directory) {
        servers = new ServersForClients(directory, 1);
        servers.startAll(QuickStart.jar());
        http = new KeyClient(servers.members(), "n1");
    }

    @AfterEach
    void closeClients() {
        Flux.fromIterable(clients).flatMap(RaftClient::close).blockLast(SOON);
        clients.clear();
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    @Test
    void aKeyIsRegisteredAgainInANewSessionAndDeletedByACancel() {
        Keys<String> keys = client().keys(Codec.utf8());
        Feed<Commit<String>> commits = new Feed<>(keys.commits("service", http.revision() + 1));
        Feed<Long> registration = new Feed<>(keys.register("service", "here"));
        long first = registration.next();
        assertThat(commits.next().changes()).containsExactly(new Change<>("service", "here", first));

        new LockClient(
                        servers.members(),
                        "n1",
                        Long.parseLong(http.read("service").header("Key-Session")))
                .end();

        assertThat(commits.next().cause()).isEqualTo(ChangeCause.SESSION_ENDED);
        assertThat(commits.next().changes()).containsExactly(new Change<>("service", "here", registration.next()));
        registration.subscription.dispose();
        assertThat(commits.next().changes()).containsExactly(new Change<>("service", null, first + 3));
    }

    @Test
    void anOldInstanceLeavesTheKeyOfItsSuccessorAlone() {
        RaftClient old = client();
        RaftClient successor = client();
        Feed<Long> registration = new Feed<>(old.keys(Codec.utf8()).register("restarted", "old"));
        registration.next();
        long revision = new Feed<>(successor.keys(Codec.utf8()).register("restarted", "new")).next();

        registration.subscription.dispose();
        old.keys(Codec.utf8())
                .delete("none")
                .then(old.close())
                .block(SOON); // the write gives the cancel time to arrive

        assertThat(http.revision()).isEqualTo(revision);
        assertThat(http.read("restarted").body()).isEqualTo("new");
        successor.close().block(SOON);
        servers.members().await("end of the key", () -> http.read("restarted").status() == 404);
    }

    @Test
    void aKeyComesBackAfterTheCancelAndAfterTheCloseOfASecondRegistration() {
        Feed<Long> first = new Feed<>(client().keys(Codec.utf8()).register("twice", "first"));
        long revision = first.next();
        RaftClient second = client();
        Flux<Long> again = second.keys(Codec.utf8()).register("twice", "second");

        again.blockFirst(SOON);
        assertThat(first.next()).isEqualTo(revision + 3);
        new Feed<>(again).next();
        second.close().block(SOON);

        assertThat(first.next()).isEqualTo(revision + 6);
        assertThat(http.read("twice").body()).isEqualTo("first");
    }

    @Test
    void aDeletedEntryComesBackOnlyOnRequest() {
        SharedMap<String> map = client().coordination().map("deleted", Codec.utf8());
        new Feed<>(map.register("left", "1")).next();
        Feed<Long> insisting = new Feed<>(map.register("back", "1", OnDelete.PUT_BACK));
        insisting.next();

        map.remove("left").then(map.remove("back")).block(SOON);
        insisting.next();

        assertThat(map.watch().blockFirst(SOON)).containsOnlyKeys("back");
    }

    @Test
    void aMapChangesAllOrNothingAndTellsEachChangeWithItsCause() {
        Coordination coordination = client().coordination();
        SharedMap<String> map = coordination.map("told", Codec.utf8());
        long first = requireNonNull(map.put("old/a", "1").block(SOON));
        Feed<MapChange<String>> changes = new Feed<>(map.changes());
        assertThat(changes.next())
                .isEqualTo(new MapChange<>("old/a", new Entry<>("1", first), ChangeCause.SYNCED, false));

        assertThat(map.transaction()
                        .ifPresent("old/a")
                        .ifPresent("none")
                        .put("b", "never")
                        .commit()
                        .block(SOON))
                .returns(false, TransactionResult::applied)
                .returns(1, TransactionResult::failedCondition);
        Mono<TransactionResult> guarded = coordination
                .lock("told")
                .hold(grant -> map.transaction()
                        .ifHeld(grant)
                        .ifRevision("old/a", first)
                        .deletePrefix("old/")
                        .put("new/b", "2", Duration.ofSeconds(1))
                        .commit());
        assertThat(guarded.block(SOON)).isEqualTo(new TransactionResult(true, first + 2, -1));
        assertThat(changes.next()).isEqualTo(new MapChange<>("old/a", null, ChangeCause.WRITTEN, true));
        assertThat(changes.next())
                .isEqualTo(new MapChange<>("new/b", new Entry<>("2", first + 2), ChangeCause.WRITTEN, false));
        assertThat(changes.next()).isEqualTo(new MapChange<>("new/b", null, ChangeCause.EXPIRED, false));

        RaftClient other = client();
        long registered =
                new Feed<>(other.coordination().map("told", Codec.utf8()).register("c", "3")).next();
        assertThat(changes.next().entry()).isEqualTo(new Entry<>("3", registered));
        other.close().block(SOON);
        assertThat(changes.next()).isEqualTo(new MapChange<>("c", null, ChangeCause.SESSION_ENDED, false));
    }

    @Test
    void anUpdateKeepsALifetimeAndAPutEndsIt() {
        SharedMap<String> map = client().coordination().map("kept", Codec.utf8());
        map.put("token", "1", Duration.ofHours(1)).block(SOON);
        new Feed<>(map.register("instance", "1")).next();

        Map.of("token", "Key-Expires-At", "instance", "Key-Session").forEach((key, header) -> {
            String stored = http.keys().stream()
                    .filter(each -> each.endsWith("/" + key))
                    .findAny()
                    .orElseThrow();
            String lifetime = http.read(stored).header(header);
            map.update(key, value -> value + "2").block(SOON);
            assertThat(http.read(stored).body()).isEqualTo("12");
            assertThat(http.read(stored).header(header)).isNotEmpty().isEqualTo(lifetime);
            map.put(key, "3").block(SOON);
            assertThat(http.read(stored).header(header)).isEmpty();
        });
    }

    private RaftClient client() {
        RaftClient client = servers.client(List.of("n1")).requestTimeout(SOON).build();
        clients.add(client);
        return client;
    }

    /** A subscription whose items the test takes one by one. */
    private final class Feed<T> {
        private final Queue<Signal<T>> signals = new ConcurrentLinkedQueue<>();
        private final Disposable subscription;

        Feed(Flux<T> source) {
            subscription = source.materialize().subscribe(signals::add);
        }

        T next() {
            servers.members().await("next item", () -> !signals.isEmpty());
            Signal<T> signal = signals.remove();
            return requireNonNull(signal.get(), signal::toString);
        }
    }
}
