package io.reactorraft.client;

import io.reactorraft.spi.internal.HostPort;
import java.time.Duration;
import java.util.List;

/** The settings that {@link RaftClientBuilder} has collected, with the defaults filled in. */
record Settings(
        List<HostPort> addresses,
        String namespace,
        String id,
        Duration sessionTime,
        Duration requestTimeout,
        Duration silenceTimeout) {}
