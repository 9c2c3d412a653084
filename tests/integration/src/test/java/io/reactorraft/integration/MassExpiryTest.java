package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.client.RaftClient;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Java;
import io.reactorraft.integration.KeyClient.Write;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Deadlines cost nothing until they are due, and many keys that fall due together hold nobody up. Times are printed, and not checked. */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MassExpiryTest {
    private static final int THOUSANDS = Campaigns.share(200, 5);
    private static final int KEYS = THOUSANDS * 1_000;

    /** The time for all puts, after which the keys fall due. */
    private static final Duration LOADING = Duration.ofMillis(1_500 + 250L * THOUSANDS);

    private static final Duration MIN_LIFE = Duration.ofSeconds(1);

    private ServersForClients servers;
    private MemberProcesses members;
    private KeyClient http;

    @BeforeAll
    void start(@TempDir Path directory) {
        servers = new ServersForClients(directory, Campaigns.areFull() ? 3 : 1);
        servers.startAll(Campaigns.areFull() ? Java.plain().running(ServerProcess.JAR) : QuickStart.jar());
        members = servers.members();
        http = new KeyClient(members, "n1");
        http.apply(Write.put("later?ttl=1h", "v"));
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    /** An election or the comparison of hashes may add entries to one try. A store that polls through its log would spoil all tries. */
    @Test
    void anIdleStoreWritesNothingBeforeTheFirstDeadline() {
        Duration life = Duration.ofSeconds(Campaigns.share(15, 2));
        members.await("lifetime whose only entries are the check of its put, and its expiry", () -> {
            Instant earliest = Instant.now().truncatedTo(ChronoUnit.MILLIS).plus(life);
            JsonNode put = http.apply(Write.put("idle?ttl=" + life.toSeconds() + "s", "v"));
            KeyClient.Event end = http.nextEvent("idle", put.path("revision").asLong());
            assertThat(Instant.now()).isAfterOrEqualTo(earliest);
            assertThat(end.data().path("cause").asString()).isEqualTo("expired");
            return http.apply(Write.put("plain", "v")).path("index").asLong()
                    == put.path("index").asLong() + 3;
        });
    }

    @Test
    void writesSessionsAndWatchesGoOnWhileAllKeysFallDue() {
        LockClient session = LockClient.open(members, "n1");
        http.apply(Write.put("registered?session=" + session.session(), "v"));
        long before = http.revision();
        RaftClient client = servers.client(members.ids()).build();
        try {
            AtomicLong seen = new AtomicLong(before);
            CompletableFuture<Long> watch = client.keys(Codec.utf8())
                    .watch("", before + 1)
                    .doOnNext(change -> assertThat(change.revision()).isEqualTo(seen.incrementAndGet()))
                    .takeUntil(change -> change.key().equals("plain") && "last".equals(change.value()))
                    .filter(change -> change.value() == null)
                    .count()
                    .toFuture();

            writeUntilAllAreGone(session, before + KEYS, load());

            http.apply(Write.put("plain", "last"));
            assertThat(watch).succeedsWithin(SOON).isEqualTo((long) KEYS);
        } finally {
            client.close().block(SOON);
        }
        for (String id : members.ids()) {
            assertThat(new KeyClient(members, id).keys()).containsExactly("later", "plain", "registered");
        }
    }

    /** Each transaction gives its keys the time that is left until the returned moment. */
    private Instant load() {
        Instant due = Instant.now().plus(LOADING);
        for (int i = 0; i < THOUSANDS; i++) {
            long millis = Math.max(
                    MIN_LIFE.toMillis(), Duration.between(Instant.now(), due).toMillis());
            http.apply(Write.thousand("due/" + i, "'text':'v','ttl':'" + millis + "ms'"));
        }
        return due;
    }

    /** The revision of each write tells how many keys had expired before that write. */
    private void writeUntilAllAreGone(LockClient session, long loaded, Instant due) {
        boolean fallDueTogether = Instant.now().plus(MIN_LIFE).isBefore(due);
        LongSummaryStatistics millis = new LongSummaryStatistics();
        long expired = 0;
        for (long writes = 1; expired < KEYS; writes++) {
            Instant begun = Instant.now();
            assertThat(begun).as("%d keys have expired", expired).isBefore(due.plus(SOON));
            session.heartbeat();
            expired = http.apply(Write.put("plain", "v")).path("revision").asLong() - loaded - writes;
            if (expired > 0) {
                millis.accept(Duration.between(begun, Instant.now()).toMillis());
            }
        }
        if (fallDueTogether) {
            System.out.println(KEYS + " keys were gone "
                    + Duration.between(due, Instant.now()).toMillis() + " ms after their deadline.");
        } else {
            System.out.println("The puts were too slow for one deadline, so this run has no time for the expiry.");
        }
        System.out.println("While keys expired, " + millis.getCount() + " pairs of a heartbeat and a write took "
                + Math.round(millis.getAverage()) + " ms on average, and " + millis.getMax() + " ms at most");
        assertThat(expired).isEqualTo(KEYS);
        if (Campaigns.areFull()) { // the few entries of a sample may all come between two writes
            assertThat(millis.getCount()).as("writes after the first expiry").isGreaterThan(1);
        }
    }
}
