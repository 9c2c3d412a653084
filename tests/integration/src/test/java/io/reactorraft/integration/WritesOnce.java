package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Pauses;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Clients that write and read while members are exchanged. Each write has a key and an idempotency key of its own and is
 * repeated, at the next member, until one acknowledges it. A reader asks any member for the newest write that was acknowledged
 * before the read began: a linearizable read finds it.
 */
final class WritesOnce implements AutoCloseable {

    private static final String PREFIX = "load/";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int PAGE = 1_000;

    private final MemberProcesses members;
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<String> faults = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads;
    private volatile List<String> endpoints;
    private volatile boolean running = true;
    private volatile boolean closed;
    private volatile String newest = "";

    WritesOnce(MemberProcesses members) {
        this.members = members;
        this.endpoints = members.ids();
        this.threads = Stream.<Runnable>of(() -> write("a"), () -> write("b"), this::read)
                .map(Thread::new)
                .toList();
        threads.forEach(thread -> thread.setDaemon(true));
        threads.forEach(Thread::start);
    }

    /** The members that are asked: at first, the founders. */
    List<String> endpoints() {
        return endpoints;
    }

    /** From now on only these members are asked. */
    void asks(List<String> ids) {
        endpoints = List.copyOf(ids);
    }

    /** The highest revision that was acknowledged. */
    long lastRevision() {
        return Collections.max(acknowledged.values());
    }

    /** Waits for further acknowledged writes. */
    void awaitMore(int writes) {
        int then = acknowledged.size();
        members.await(writes + " more writes", () -> acknowledged.size() >= then + writes || !faults.isEmpty());
        assertThat(faults).isEmpty();
    }

    /** Ends the load once every write that was begun is acknowledged. */
    int stop() throws InterruptedException {
        running = false;
        for (Thread thread : threads) {
            thread.join(ServerCluster.SOON.toMillis());
            assertThat(thread.isAlive()).as("a client hangs").isFalse();
        }
        assertThat(faults).isEmpty();
        return acknowledged.size();
    }

    /** Every acknowledged write is on this member, with the revision of its acknowledgement: it was applied once. */
    void assertAllOn(String id) {
        assertThat(revisionsOn(members, id, PREFIX)).as("on %s", id).isEqualTo(acknowledged);
    }

    /** The same while the load runs, for the writes up to now. A member that has halted cannot answer. */
    void assertAllSoFarOn(String id) {
        Map<String, Long> soFar = Map.copyOf(acknowledged);
        assertThat(revisionsOn(members, id, PREFIX)).as("on %s", id).containsAllEntriesOf(soFar);
    }

    /** The keys with this prefix on a member, with their revisions. */
    static Map<String, Long> revisionsOn(MemberProcesses members, String id, String prefix) {
        Map<String, Long> found = new HashMap<>();
        String after = "";
        for (boolean more = true; more; ) {
            JsonNode page = members.get(id, "/v1/kv?prefix=" + prefix + "&limit=" + PAGE + after);
            page.path("entries")
                    .forEach(entry -> found.put(
                            entry.path("key").asString(), entry.path("revision").asLong()));
            more = page.path("more").asBoolean();
            after = "&after=" + page.path("entries").path(PAGE - 1).path("key").asString() + "&revision="
                    + page.path("revision").asLong();
        }
        return found;
    }

    private void write(String writer) {
        Random random = new Random(writer.hashCode());
        for (int i = 0; running; i++) {
            String key = PREFIX + writer + "/" + i;
            String once = versionSeven(random, (long) writer.charAt(0) << Integer.SIZE | i);
            if (!writeUntilAcknowledged(key, once)) {
                return;
            }
            newest = key;
            Pauses.betweenRequests(members.isAwaitingStart());
        }
    }

    private static String versionSeven(Random random, long number) {
        long high = System.currentTimeMillis() << 16 | 0x7000 | random.nextInt(1 << 12);
        return new UUID(high, Long.MIN_VALUE | number).toString();
    }

    private boolean writeUntilAcknowledged(String key, String once) {
        for (int attempt = key.hashCode() & 7; !closed; attempt++) {
            List<String> ids = endpoints;
            try {
                HttpResponse<String> response = members.send(
                        ids.get(attempt % ids.size()), "PUT", "/v1/kv/" + key, key, "Idempotency-Key", once);
                if (response.statusCode() == 200) {
                    acknowledged.put(
                            key, JSON.readTree(response.body()).path("revision").asLong());
                    return true;
                }
                if (response.statusCode() != 503 && response.statusCode() != 504) {
                    faults.add(key + " was answered " + response.statusCode() + " " + response.body());
                    return false;
                }
            } catch (IOException unreachable) {
                // the member is being exchanged
            }
            Pauses.betweenRequests(members.isAwaitingStart());
        }
        return false;
    }

    private void read() {
        Random random = new Random(1);
        while (running) {
            String key = newest;
            List<String> ids = endpoints;
            String id = ids.get(random.nextInt(ids.size()));
            try {
                HttpResponse<String> response = members.send(id, "GET", "/v1/kv/" + key, "");
                boolean stale = response.statusCode() == 404
                        || (response.statusCode() == 200 && !response.body().equals(key));
                if (stale && !key.isEmpty()) {
                    faults.add(id + " was asked for " + key + ", which was acknowledged, and answered "
                            + response.statusCode() + " " + response.body());
                }
            } catch (IOException unreachable) {
                // the member is being exchanged
            }
            Pauses.betweenRequests(members.isAwaitingStart());
        }
    }

    @Override
    public void close() {
        running = false;
        closed = true;
    }
}
