package io.reactorraft.server.http;

import io.reactorraft.Alarm;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.http.Route.Trait;
import io.reactorraft.server.metrics.ServerMetrics;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * {@code /livez} and {@code /readyz}, as Kubernetes has them: a check a line, {@code [+]name ok} or {@code [-]name} and why;
 * {@code ?exclude=name} leaves a check out, and {@code /readyz/name} asks for one alone. A member lives unless its node's
 * loop stalls, and is ready when it can be expected to serve. Other parameters change nothing: an orchestrator restarts a
 * member whose probe is refused.
 *
 * <p>{@code /metrics} is for Prometheus. All of them answer before the log is recovered.
 */
final class Probes {

    /** Long enough for a collection of garbage, or a machine that swaps; a restart helps neither. */
    static final Duration STALLED = Duration.ofSeconds(10);

    private Probes() {}

    static List<Route> of(RequestGate gate, ServerMetrics metrics) {
        List<Route> routes = new ArrayList<>(probe("/livez", () -> alive(gate)));
        routes.addAll(probe("/readyz", () -> ready(gate)));
        routes.add(new Route("/metrics", Map.of("GET", exchange -> scrape(exchange, metrics)), Trait.PROBE));
        return routes;
    }

    private static Mono<Answer> scrape(Exchange exchange, ServerMetrics metrics) {
        exchange.refuseParameters();
        return metrics.count()
                .then(Mono.fromCallable(metrics::scrape).subscribeOn(RaftSchedulers.blocking()))
                .map(text -> Answer.text(200, "text/plain; version=0.0.4; charset=utf-8", text));
    }

    /** All checks, and each of them below. */
    private static List<Route> probe(String path, Supplier<Map<String, @Nullable String>> checks) {
        return List.of(
                new Route(path, Map.of("GET", exchange -> answer(exchange, checks.get())), Trait.PROBE, Trait.OPEN),
                new Route(
                        path + "/",
                        Map.of("GET", exchange -> answer(exchange, one(exchange, path, checks.get()))),
                        Trait.PROBE,
                        Trait.OPEN));
    }

    private static Map<String, @Nullable String> one(
            Exchange exchange, String path, Map<String, @Nullable String> checks) {
        String name = exchange.path().substring(path.length() + 1);
        if (!checks.containsKey(name)) {
            throw Problem.of(
                    ProblemType.NOT_FOUND,
                    "there is no check '" + name + "' in " + path + ": " + String.join(", ", checks.keySet()));
        }
        return Collections.singletonMap(name, checks.get(name));
    }

    /** Red only where a restart may help: while the node runs, its loop must go round. */
    private static Map<String, @Nullable String> alive(RequestGate gate) {
        Replica replica = gate.running();
        Duration silent =
                replica == null ? Duration.ZERO : replica.node().status().age();
        return Collections.singletonMap(
                "loop", silent.compareTo(STALLED) < 0 ? null : "has not gone round for " + silent.toSeconds() + " s");
    }

    /** Checks by name, each with what is wrong; null: nothing. */
    private static Map<String, @Nullable String> ready(RequestGate gate) {
        Map<String, @Nullable String> checks = new LinkedHashMap<>();
        checks.put("log", gate.recovered() ? null : "is being recovered");
        checks.put("open", gate.closed());
        checks.put("leader", leader(gate));
        checks.put("state", null);
        checks.put("disk", null);
        Replica replica = gate.running();
        List<Alarm> alarms =
                replica == null ? List.of() : replica.node().status().alarms();
        for (Alarm alarm : alarms) {
            // Probes need no token, so they do not show the alarm's message.
            switch (alarm.kind()) {
                case APPLIER_HALTED -> checks.put("state", "takes no further changes, because this member has halted");
                case SLOW_APPLY -> checks.putIfAbsent("state", "has not answered for a long time");
                case DISK_FULL -> checks.put("disk", "is full, here or on too many other members");
                case DISK_STALLED -> checks.put("disk", "does not answer");
                default -> {}
            }
        }
        return checks;
    }

    private static @Nullable String leader(RequestGate gate) {
        Replica replica = gate.running();
        if (replica == null) {
            return "the node is not running";
        }
        if (replica.node().status().leadership().leaderId() == null) {
            return "none is known";
        }
        // Whoever updates a cluster stops the next member then, and the group must not need this one to catch up first.
        return gate.hasCaughtUp() ? null : "has more than this member has got so far";
    }

    private static Mono<Answer> answer(Exchange exchange, Map<String, @Nullable String> checks) {
        Set<String> excluded = exchange.query().all("exclude").stream()
                .flatMap(value -> QuotedText.split(value, ',').stream())
                .collect(Collectors.toCollection(HashSet::new));
        List<String> lines = new ArrayList<>();
        boolean healthy = true;
        for (Map.Entry<String, @Nullable String> check : checks.entrySet()) {
            String wrong = check.getValue();
            if (excluded.remove(check.getKey())) {
                lines.add("[+]" + check.getKey() + " excluded");
            } else if (wrong == null) {
                lines.add("[+]" + check.getKey() + " ok");
            } else {
                lines.add("[-]" + check.getKey() + " " + wrong);
                healthy = false;
            }
        }
        // A probe written for another version must not take this one out of service.
        excluded.forEach(name -> lines.add("[?]" + name + " is no check here, so nothing was excluded"));
        return Mono.just(
                Answer.text(healthy ? 200 : 503, "text/plain; charset=utf-8", String.join("\n", lines) + "\n"));
    }
}
