package io.reactorraft.client;

import io.reactorraft.client.internal.connection.ServerAddress;
import java.time.Duration;
import java.util.List;

/** The settings that {@link RaftClientBuilder} has collected, with the defaults filled in. */
record Settings(
        List<ServerAddress> addresses,
        String namespace,
        String id,
        Duration sessionTime,
        Duration requestTimeout,
        Duration silenceTimeout) {}
