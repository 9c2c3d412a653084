package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ServerProgram;
import io.reactorraft.client.RaftClient;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A {@code raft-server}, or a client that takes locks there. The client chooses its server, as it does for a user. */
public final class RaftClientLocks implements Contender.Locks {

    private @Nullable RaftClient client;

    public RaftClientLocks(Place place) throws IOException {
        if (place.isMember()) {
            ServerProgram.start(RaftClientKeys.serve(place));
        } else {
            client = RaftClient.builder(Place.forAll(member -> place.address(member, 2)))
                    .build();
            client.ready().block();
        }
    }

    @Override
    public Mutex mutex(String name) {
        return Mutex.of(Objects.requireNonNull(client).coordination().lock(name).blocking());
    }
}
