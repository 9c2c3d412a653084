package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A client that watches everything that a {@link WritesOnce} writes, and goes on at another member where its stream ends. */
final class WatchesOnce implements AutoCloseable {

    private final MemberProcesses members;
    private final WritesOnce load;
    private final ConcurrentLinkedQueue<Long> watched = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<String> faults = new ConcurrentLinkedQueue<>();
    private volatile boolean watching = true;

    WatchesOnce(MemberProcesses members, WritesOnce load) {
        this.members = members;
        this.load = load;
        Thread thread = new Thread(this::watch, "watcher");
        thread.setDaemon(true);
        thread.start();
    }

    /** Call it after the load has stopped. Every change has a revision of its own, so the revisions show what was missed or came twice. */
    void assertAllSeenOnce() {
        long last = load.lastRevision();
        members.await("last event", () -> watched.contains(last));
        assertThat(faults).isEmpty();
        List<Long> seen = List.copyOf(watched);
        for (int i = 1; i < seen.size(); i++) {
            assertThat(seen.get(i)).as("after %d", seen.get(i - 1)).isEqualTo(seen.get(i - 1) + 1);
        }
    }

    private void watch() {
        long last = 0;
        for (int attempt = 0; watching; attempt++) {
            List<String> now = load.endpoints();
            try {
                last = follow(now.get(attempt % now.size()), last);
            } catch (IOException ended) {
                ServerProcess.pause();
            }
        }
    }

    /** One stream to its end; the last revision that was seen. */
    private long follow(String id, long last) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(members.uri(id, "/v1/watch?from=" + (last + 1)))
                .build();
        long seen = last;
        try {
            HttpResponse<java.io.InputStream> stream = members.http().send(request, BodyHandlers.ofInputStream());
            try (BufferedReader lines =
                    new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8))) {
                if (stream.statusCode() != 200) {
                    return seen;
                }
                long id0 = 0;
                for (String line = lines.readLine(); line != null && watching; line = lines.readLine()) {
                    if (line.startsWith("id: ")) {
                        id0 = Long.parseLong(line.substring(4));
                    } else if (line.equals("event: no-leader")) {
                        break;
                    } else if (line.startsWith("data: ") && id0 > seen) {
                        watched.add(id0);
                        seen = id0;
                    } else if (line.startsWith("data: ")) {
                        faults.add("event " + id0 + " after " + seen);
                    } else if (line.startsWith("event: lagged")) {
                        return seen;
                    }
                    if (!load.endpoints().contains(id)) {
                        return seen; // a stream of a member that left would tell nothing any more
                    }
                }
            } catch (IOException broken) {
                return seen;
            }
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
        return seen;
    }

    @Override
    public void close() {
        watching = false;
    }
}
