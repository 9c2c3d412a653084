package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.client.Change;
import io.reactorraft.client.Commit;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.ChangeCause;
import io.reactorraft.harness.Java;
import io.reactorraft.integration.KeyClient.Write;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A watch that is cut after each event loses and doubles nothing, also in the middle of a transaction. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class CutWatchTest {
    private static final String PREFIX = "in/";

    /** The revisions 2 and 4 are outside the prefix, so the first transaction ends earlier for the watcher than for the store. */
    private static final List<Change<String>> CHANGES = List.of(
            new Change<>("in/a", "1", 1),
            new Change<>("in/b", "2", 3),
            new Change<>("in/a", null, 5),
            new Change<>("in/b", null, 6),
            new Change<>("in/c", "3", 7),
            new Change<>("in/c", null, 8));

    private ServersForClients servers;
    private WatchCutter cutter;
    private KeyClient http;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        servers = new ServersForClients(directory, 1);
        cutter = new WatchCutter(servers.address("n1"));
        MemberProcesses members = servers.members();
        members.start(
                "n1",
                QuickStart.jar(),
                List.of("--rsocket-listen", servers.address("n1"), "--rsocket-advertise", cutter.address()));
        members.awaitReady("n1");
        http = new KeyClient(members, "n1");
        http.apply(Write.transaction(
                "",
                "{'put':'in/a','text':'1'},{'put':'x','text':'0'},{'put':'in/b','text':'2'},{'put':'y','text':'0'}"));
        http.apply(Write.transaction("", "{'deletePrefix':'in/'},{'put':'in/c','text':'3','ttl':'1s'}"));
    }

    @AfterAll
    void stop() throws IOException {
        servers.close();
        cutter.close();
    }

    @Test
    void aBrowserGetsEachEventAndTheEndOfEachTransaction() {
        List<Long> ends = new ArrayList<>();
        long last = 0;
        for (Change<String> change : CHANGES) {
            KeyClient.Event event = http.nextEvent(PREFIX, last);
            assertThat(event.id()).isEqualTo(change.revision());
            assertThat(event.data().path("key").asString()).isEqualTo(change.key());
            last = event.id();
            if (!event.data().path("more").asBoolean()) {
                ends.add(last);
            }
        }
        assertThat(ends).containsExactly(3L, 7L, 8L);
    }

    @Test
    void theJavaClientGetsWholeCommits() {
        int before = cutter.cuts();
        RaftClient client = RaftClient.builder(List.of(cutter.address())).build();
        try {
            assertThat(client.keys(Codec.utf8())
                            .commits(PREFIX, 1)
                            .take(3)
                            .collectList()
                            .block(SOON))
                    .containsExactly(
                            new Commit<>(CHANGES.subList(0, 2), 3, ChangeCause.WRITTEN),
                            new Commit<>(CHANGES.subList(2, 5), 7, ChangeCause.WRITTEN),
                            new Commit<>(CHANGES.subList(5, 6), 8, ChangeCause.EXPIRED));
        } finally {
            client.close().block(SOON);
        }
        assertThat(cutter.cuts() - before).isGreaterThanOrEqualTo(CHANGES.size());
    }

    @Tag("campaign")
    @Test
    void aReleasedClientGetsEachChange(@TempDir Path logs) throws URISyntaxException {
        int before = cutter.cuts();
        Path application = Path.of(Watcher.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<String> command = Java.quick()
                .with("-cp", Released.latest().clientClassPath() + File.pathSeparator + application)
                .command(Watcher.class.getName(), cutter.address(), PREFIX, Integer.toString(CHANGES.size()));
        try (ServerProcess watcher = ServerProcess.run(logs, "watcher", command)) {
            assertThat(watcher.awaitExit(SOON)).as(watcher::everything).isZero();
            assertThat(watcher.outLines()).contains(CHANGES.toString());
        }
        assertThat(cutter.cuts() - before).isGreaterThanOrEqualTo(CHANGES.size());
    }

    /** Prints the first changes, on the classes of a release. Its arguments are an address, a prefix, and the number of changes. */
    static final class Watcher {
        private Watcher() {}

        public static void main(String[] arguments) {
            Keys<String> keys =
                    RaftClient.builder(List.of(arguments[0])).build().keys(Codec.utf8());
            System.out.println(keys.watch(arguments[1], 1)
                    .take(Long.parseLong(arguments[2]))
                    .collectList()
                    .block());
            System.exit(0);
        }
    }
}
