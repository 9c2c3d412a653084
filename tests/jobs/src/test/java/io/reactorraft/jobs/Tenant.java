package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Pauses;
import io.reactorraft.jobs.FlagServers.Server;
import io.reactorraft.jobs.WebInstance.Answer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The load of one tenant on the flag and quota service. In each round, it sets a new flag and a new quota, and uses an earlier quota. It
 * repeats a request at any instance until that succeeds, so it knows exactly what the tables must hold.
 */
final class Tenant implements AutoCloseable {
    private final String name;
    private final FlagServers servers;
    private final Random random;
    private final AtomicInteger rounds = new AtomicInteger();
    private final CompletableFuture<Void> load;
    private volatile boolean isRunning = true;

    // The monitor guards these. A round holds it, so that a check sees no request under way.
    private final Map<String, Long> used = new HashMap<>();
    private final List<String> owned = new ArrayList<>();
    private int uses;
    private int repeated;

    Tenant(String name, FlagServers servers) {
        this.name = name;
        this.servers = servers;
        this.random = new Random(name.hashCode());
        this.load = CompletableFuture.runAsync(this::run, work -> new Thread(work, name).start());
    }

    private void run() {
        while (isRunning) {
            round();
            Pauses.betweenRequests(servers.isAwaitingStart());
        }
    }

    private synchronized void round() {
        String item = "item" + rounds.get();
        post("/flags/" + item, "{\"on\":true}", "none");
        // The first release ignores the owner.
        Server asked = post("/quotas/" + item + "?limit=1000000&owner=of-" + item, "", "none");
        if (asked.release().number() > 1) {
            owned.add(item);
        }
        used.put(item, 0L);
        use("item" + random.nextInt(used.size()), 2); // twice, as after a lost answer
        rounds.incrementAndGet();
    }

    private void use(String quota, int times) {
        long amount = random.nextLong(1, 10);
        String key = "use" + uses++;
        for (int i = 0; i < times; i++) {
            post("/quotas/" + quota + "/use?amount=" + amount, "", key);
        }
        used.merge(quota, amount, Long::sum);
    }

    /** Returns the instance that has acknowledged the request. */
    private Server post(String path, String json, String key) {
        long began = System.nanoTime();
        while (true) {
            List<Server> balanced = servers.balanced();
            Server server = balanced.get(random.nextInt(balanced.size()));
            Answer answer = server.post("/tenants/" + name + path, json, "Idempotency-Key", key)
                    .join();
            if (answer.status() == 200) {
                return server;
            }
            // No other failure is allowed. A ShapeException would be a 500 without this type.
            assertThat(answer.status() == 0
                            || answer.status() == 503
                            || answer.body().contains("outcome-unknown"))
                    .as("%s at %s: %s", path, server.name(), answer)
                    .isTrue();
            assertThat(isRunning).as("the test still runs").isTrue();
            repeated++;
            Pauses.betweenPolls(began);
        }
    }

    void awaitRounds(int more) {
        int wanted = rounds.get() + more;
        Instance.await("more rounds of " + name, () -> load.isDone() || rounds.get() >= wanted);
        if (load.isDone()) {
            load.join();
        }
    }

    /** Makes the running instances rewrite each row that has an owner. */
    synchronized void useEachOwnedQuota() {
        assertThat(owned).isNotEmpty();
        owned.forEach(quota -> use(quota, 1));
    }

    synchronized void assertNothingIsLostAt(Server server) {
        JsonNode all = WebInstance.JSON.readTree(server.read("/tenants/" + name));
        Map<String, JsonNode> quotas = byName(all.required("quotas"));

        assertThat(byName(all.required("flags")).keySet()).isEqualTo(used.keySet());
        assertThat(quotas.keySet()).isEqualTo(used.keySet());
        quotas.forEach((item, quota) -> assertThat(quota.required("used").asLong())
                .as("what %s has used of %s", name, item)
                .isEqualTo(used.get(item)));
        if (server.release().number() > 1) {
            owned.forEach(item -> assertThat(Objects.requireNonNull(quotas.get(item))
                            .required("owner")
                            .asString())
                    .isEqualTo("of-" + item));
        }
    }

    private static Map<String, JsonNode> byName(JsonNode rows) {
        return rows.valueStream()
                .collect(Collectors.toMap(row -> row.at("/key/name").asString(), row -> row.required("value")));
    }

    /** Events arrive in order, so all earlier events must have arrived before the latest one. */
    synchronized void awaitTheAuditOfEachFlag() {
        String prefix = "Change[key=Key[tenant=" + name + ", name=";
        String latest = prefix + "item" + (used.size() - 1) + "], what=limited";
        Instance.await(
                "the audit of " + name, () -> servers.said("audit ").stream().anyMatch(line -> line.contains(latest)));
        assertThat(servers.said("audit ").stream()
                        .filter(line -> line.contains(prefix) && line.contains("what=set"))
                        .map(line -> line.replaceFirst(".*name=(\\w+).*", "$1"))
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(used.keySet());
        System.out.printf(
                "%s: %d flags and quotas, %d with an owner, %d uses, %d failed attempts%n",
                name, used.size(), owned.size(), uses, repeated);
    }

    @Override
    public void close() {
        isRunning = false;
    }
}
