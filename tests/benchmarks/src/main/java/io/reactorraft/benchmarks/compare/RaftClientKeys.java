package io.reactorraft.benchmarks.compare;

import io.reactorraft.Codec;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ServerProgram;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A {@code raft-server}, or a client that writes and reads its keys. */
public final class RaftClientKeys implements Contender.KeyValues {
    /** The system property that names the server's jar. */
    static final String SERVER_JAR = "benchmarks.server-jar";

    private @Nullable Keys<byte[]> keys;
    private int next;

    public RaftClientKeys(Place place) throws IOException {
        if (place.isMember()) {
            ServerProgram.start(serve(place));
        } else {
            RaftClient client = RaftClient.builder(
                            Place.forAll(member -> place.address(member, 2)).split(",", -1))
                    .build();
            keys = client.keys(Codec.bytes());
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

    private String key() {
        return "bench/" + Math.floorMod(next++, ServerProgram.KEYS);
    }
}
