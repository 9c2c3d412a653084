package io.reactorraft.peers;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ServerProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The {@code etcd} on the PATH, or a client with jetcd that is connected to the leader alone. */
public final class EtcdKeys implements Contender.KeyValues, Contender.Events {
    private final Map<Integer, Client> watchers = new HashMap<>();
    private String leader = "";
    private @Nullable KV keys;
    private @Nullable PutOption leased;
    private int next;

    public EtcdKeys(Place place) throws IOException, InterruptedException, ExecutionException {
        if (place.isMember()) {
            ServerProgram.start(serve(place));
        } else {
            leader = leader(place);
            Client client = Client.builder().endpoints(leader).build();
            keys = client.getKVClient();
            long lease = client.getLeaseClient()
                    .grant(TIME_TO_LIVE.toSeconds())
                    .get()
                    .getID();
            leased = PutOption.builder().withLeaseId(lease).build();
        }
    }

    private static List<String> serve(Place place) {
        String clients = url(place, place.index(), 0);
        String peers = url(place, place.index(), 1);
        List<String> command =
                new ArrayList<>(List.of("etcd", "--name", Place.id(place.index()), "--log-level", "warn"));
        command.addAll(List.of("--data-dir", place.data().resolve("data").toString()));
        command.addAll(List.of("--listen-client-urls", clients, "--advertise-client-urls", clients));
        command.addAll(List.of("--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers));
        command.addAll(
                List.of("--initial-cluster", Place.forAll(member -> Place.id(member) + "=" + url(place, member, 1))));
        return command;
    }

    private static String url(Place place, int member, int which) {
        return "http://" + place.address(member, which);
    }

    private static String leader(Place place) throws InterruptedException {
        for (int member = 0; ; member = (member + 1) % Place.MEMBERS) {
            String url = url(place, member, 0);
            try (Client client = Client.builder().endpoints(url).build()) {
                StatusResponse status =
                        client.getMaintenanceClient().statusMember(url).get(3, TimeUnit.SECONDS);
                if (status.getLeader() == status.getHeader().getMemberId()) {
                    return url;
                }
            } catch (ExecutionException | TimeoutException notYet) {
                Pause.REAL.pass(Duration.ofMillis(100));
            }
        }
    }

    @Override
    public CompletionStage<?> write(byte[] command) {
        return Objects.requireNonNull(keys).put(key(), ByteSequence.from(command));
    }

    @Override
    public CompletionStage<?> writeBoth(byte[] first, byte[] second) {
        return Objects.requireNonNull(keys).txn().Then(put(first), put(second)).commit();
    }

    private Op put(byte[] value) {
        return Op.put(key(), ByteSequence.from(value), PutOption.DEFAULT);
    }

    /**
     * In etcd, a key expires with its lease. All puts share a lease that was granted before, which is etcd's cheapest way. A deadline for
     * each key, as Reactor Raft keeps it, would cost etcd a second request for each put.
     */
    @Override
    public CompletionStage<?> writeExpiring(byte[] value) {
        return Objects.requireNonNull(keys).put(key(), ByteSequence.from(value), Objects.requireNonNull(leased));
    }

    @Override
    public CompletionStage<?> read() {
        return Objects.requireNonNull(keys).get(key());
    }

    @Override
    public CompletionStage<Long> writeAll(List<byte[]> values) {
        Op[] puts = values.stream().map(this::put).toArray(Op[]::new);
        return Objects.requireNonNull(keys)
                .txn()
                .Then(puts)
                .commit()
                .thenApply(answer -> answer.getHeader().getRevision());
    }

    @Override
    public AutoCloseable watch(int watcher, long from, Runnable onEvent, Consumer<Throwable> onFailure) {
        Client own = watchers.computeIfAbsent(
                watcher, absent -> Client.builder().endpoints(leader).build());
        return own.getWatchClient()
                .watch(
                        ByteSequence.from(WATCHED_PREFIX, StandardCharsets.UTF_8),
                        WatchOption.builder().isPrefix(true).withRevision(from).build(),
                        answer -> answer.getEvents().forEach(event -> onEvent.run()),
                        onFailure);
    }

    private ByteSequence key() {
        return ByteSequence.from(WATCHED_PREFIX + Math.floorMod(next++, ServerProgram.KEYS), StandardCharsets.UTF_8);
    }
}
