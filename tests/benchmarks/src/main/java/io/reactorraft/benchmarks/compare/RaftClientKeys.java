package io.reactorraft.benchmarks.compare;

import io.reactorraft.Codec;
import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.EventLines;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ServerProgram;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.Transaction;
import io.reactorraft.coordination.TransactionResult;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.netty.http.client.HttpClient;

/** A {@code raft-server}, or a client that writes, reads and watches its keys. */
public final class RaftClientKeys implements Contender.KeyValues, Contender.HttpEvents {
    /** The system property that names the server's jar. */
    static final String SERVER_JAR = "benchmarks.server-jar";

    private final Place place;
    private final Map<Integer, Keys<byte[]>> watchers = new HashMap<>();
    private @Nullable Keys<byte[]> keys;
    private int next;

    public RaftClientKeys(Place place) throws IOException {
        this.place = place;
        if (place.isMember()) {
            ServerProgram.start(serve(place));
        } else {
            keys = connect();
            keys.put(key(), new byte[1]).retry().block();
        }
    }

    static List<String> serve(Place place) {
        List<String> command = Java.plain().command();
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-jar", System.getProperty(SERVER_JAR), "serve", "--id", Place.id(place.index())));
        command.addAll(
                List.of("--cluster-id", "benchmark", "--data-dir", place.data().toString()));
        command.addAll(List.of(
                "--initial-cluster", Place.forAll(member -> Place.id(member) + "=" + place.address(member, 0))));
        command.addAll(List.of(
                "--peer-listen", place.address(place.index(), 0), "--http-listen", place.address(place.index(), 1)));
        command.addAll(List.of("--rsocket-listen", place.address(place.index(), 2)));
        return command;
    }

    @Override
    public CompletionStage<?> write(byte[] command) {
        return Objects.requireNonNull(keys).put(key(), command).toFuture();
    }

    @Override
    public CompletionStage<?> writeBoth(byte[] first, byte[] second) {
        return Objects.requireNonNull(keys)
                .transaction()
                .put(key(), first)
                .put(key(), second)
                .commit()
                .toFuture();
    }

    @Override
    public CompletionStage<?> writeExpiring(byte[] value) {
        return Objects.requireNonNull(keys).put(key(), value, TIME_TO_LIVE).toFuture();
    }

    @Override
    public CompletionStage<?> read() {
        return Objects.requireNonNull(keys).get(key()).toFuture();
    }

    @Override
    public CompletionStage<Long> writeAll(List<byte[]> values) {
        Transaction<byte[]> transaction = Objects.requireNonNull(keys).transaction();
        for (byte[] value : values) {
            transaction = transaction.put(key(), value);
        }
        return transaction.commit().map(TransactionResult::revision).toFuture();
    }

    @Override
    public AutoCloseable watch(int watcher, long from, Runnable onEvent, Consumer<Throwable> onFailure) {
        Keys<byte[]> own = watchers.computeIfAbsent(watcher, absent -> connect());
        return own.watch(WATCHED_PREFIX, from).subscribe(change -> onEvent.run(), onFailure)::dispose;
    }

    /** Counts the events, and does not parse them. */
    @Override
    public AutoCloseable watchOverHttp(long from, Runnable onEvent, Consumer<Throwable> onFailure) {
        EventLines lines = new EventLines();
        return HttpClient.newConnection()
                .get()
                .uri("http://" + place.address(0, 1) + "/v1/watch?prefix=" + WATCHED_PREFIX + "&from=" + from)
                .responseContent()
                .subscribe(
                        bytes -> {
                            int before = lines.data();
                            for (int left = lines.take(bytes).data() - before; left > 0; left--) {
                                onEvent.run();
                            }
                        },
                        onFailure,
                        () -> onFailure.accept(new BenchmarkException("the server has ended the stream")))::dispose;
    }

    private Keys<byte[]> connect() {
        return RaftClient.builder(Place.forAll(member -> place.address(member, 2)))
                .build()
                .keys(Codec.bytes());
    }

    private String key() {
        return WATCHED_PREFIX + Math.floorMod(next++, ServerProgram.KEYS);
    }
}
