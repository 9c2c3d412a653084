package io.reactorraft.spring.boot.internal.client;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.reactorraft.client.RaftClient;
import io.reactorraft.spring.RaftLeadership;
import java.util.function.Supplier;

/** The meters of a client. Those of leadership have the names that a node gives them, and mean the application's leader. */
public record ClientMeters(RaftClient client, RaftLeadership leadership, String group) implements MeterBinder {

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(
                registry,
                "raft.has.leader",
                "whether this instance knows a leader of the application",
                () -> leadership.current().leaderId() == null ? 0 : 1);
        gauge(
                registry,
                "raft.is.leader",
                "whether this instance leads the application",
                () -> leadership.isLeader() ? 1 : 0);
        gauge(
                registry,
                "raft.term",
                "the fencing token of the application's latest leader",
                () -> leadership.current().term());
        gauge(
                registry,
                "raft.client.available",
                "whether a server answers",
                () -> client.status().available() ? 1 : 0);
        FunctionCounter.builder(
                        "raft.client.connects", client, each -> each.status().connects())
                .description("connections that the client has made to a server")
                .tag("group", group)
                .register(registry);
    }

    private void gauge(MeterRegistry registry, String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).tag("group", group).register(registry);
    }
}
