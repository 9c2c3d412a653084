package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.integration.KeyClient.Write;
import io.reactorraft.integration.ServerCluster.Answer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** Transactions, lifetimes and compaction wait for the last member of 0.5. Only their use closes the way back, and a refusal does not. */
@Tag("campaign")
class MixedKeysTest {
    private static final String OLD = "n2";
    private static final String CAUSE =
            ".*follows version 5 of its rules.*start it with the program that the others run.*";

    @TempDir
    Path directory;

    private final List<String> released = Released.named("0.5").server();
    private ServersForClients servers;
    private MemberProcesses members;
    private KeyClient http;

    @BeforeEach
    void start() {
        servers = new ServersForClients(directory, Campaigns.areFull() ? 3 : 2);
        members = servers.members();
        members.ids().forEach(id -> servers.start(id, id.equals(OLD) ? released : QuickStart.jar()));
        members.ids().forEach(members::awaitReady);
        http = new KeyClient(members, "n1");
    }

    @AfterEach
    void end() {
        servers.close();
    }

    @Test
    void newRequestsAreRefusedAndTheWayBackIsOpenUntilTheFirstUse() {
        LockRules.awaitVersion(members, 2);
        LockClient holder = LockClient.open(members, "n1");
        String guard = "?lock=stock&fence=" + holder.take("stock", 1);
        List<Write> writes = List.of(
                Write.transaction("", "{'put':'a','text':'1'},{'put':'b','text':'2'}"),
                Write.put("c?ttl=1h", "v"),
                Write.put("c?ttl=keep", "v"),
                Write.put("d?session=" + holder.session(), "v"),
                Write.put("e" + guard, "v"),
                Write.delete("plain" + guard));
        for (String leader : members.ids()) {
            members.awaitLeading(leader);
            assertRefusedOverHttp(writes);
            assertRefusedInJava(leader);
            assertAllServe();
        }

        exchange(QuickStart.jar());
        for (String leader : members.ids()) { // each member gets its chance to begin the new rules
            members.awaitLeading(leader);
            assertAllServe();
        }
        MemberState.caughtUp(members, OLD);
        exchange(released);
        assertRefusedOverHttp(writes); // n1 must have forgotten what the upgraded member told it
        members.awaitLeading(OLD);
        assertAllServe();

        exchange(QuickStart.jar());
        assertAllServe();
        writes.forEach(http::apply);
        assertThat(new KeyClient(members, OLD).keys()).containsExactly("a", "b", "c", "d", "e");
        assertNoWayBack();
    }

    @Test
    @FullCampaign
    void aSnapshotAfterTheFirstUseIsRefusedAndStaysWhole() {
        exchange(QuickStart.jar());
        assertAllServe();
        http.apply(Write.put("a?ttl=1h", "v"));
        MemberState.caughtUp(members, OLD);

        assertNoWayBack();

        servers.start(OLD, QuickStart.jar());
        members.awaitReady(OLD);
        assertThat(new KeyClient(members, OLD).read("a").header("Key-Expires-At"))
                .isNotEmpty()
                .isEqualTo(http.read("a").header("Key-Expires-At"));
    }

    private void assertRefusedOverHttp(List<Write> writes) {
        assertThat(answers(http, writes)).allSatisfy(answer -> {
            assertThat(answer.status()).as(answer.body()).isEqualTo(409);
            assertThat(answer.body()).contains("problem:upgrade-needed", OLD);
        });
        // The old member must not take such a request for a plain write.
        assertThat(answers(new KeyClient(members, OLD), writes))
                .extracting(Answer::status)
                .isSubsetOf(400, 404);
    }

    private static List<Answer> answers(KeyClient client, List<Write> writes) {
        return Stream.concat(writes.stream().map(client::send), Stream.of(client.ask("POST", "/v1/compact", "")))
                .toList();
    }

    private void assertRefusedInJava(String id) {
        RaftClient client = servers.client(List.of(id)).requestTimeout(SOON).build();
        try {
            Keys<String> keys = client.keys(Codec.utf8());
            SharedMap<String> map = client.coordination().map("settings", Codec.utf8());
            List<Mono<?>> requests = List.of(
                    keys.transaction().put("a", "v").commit(),
                    keys.put("a", "v", Duration.ofHours(1)),
                    keys.register("a", "v").next(),
                    keys.compact(),
                    map.transaction().put("a", "v").commit(),
                    map.put("a", "v", Duration.ofHours(1)));
            assertThat(requests.stream()
                            .map(request -> request.then().toFuture())
                            .toList())
                    .allSatisfy(outcome -> assertThat(outcome)
                            .failsWithin(SOON)
                            .withThrowableThat()
                            .havingCause()
                            .isInstanceOf(RaftException.Rejected.class)
                            .withMessageMatching(".*(earlier release|upgrade).*"));
            // An update keeps a lifetime, but an entry without one must not need the new rules.
            map.put("a", "1")
                    .then(map.update("a", value -> value + "2"))
                    .then(map.remove("a"))
                    .block(SOON);
        } finally {
            client.close().block(SOON);
        }
    }

    private void assertAllServe() {
        for (String id : members.ids()) {
            KeyClient client = new KeyClient(members, id);
            client.apply(Write.put("plain", id));
            assertThat(client.read("plain").body()).isEqualTo(id);
            assertThat(client.keys()).containsExactly("plain");
            assertThat(members.process(id).errLines()).noneMatch(line -> line.contains(" ERROR "));
        }
    }

    private void assertNoWayBack() {
        members.stop(OLD);
        servers.start(OLD, released);
        ServerProcess old = members.process(OLD);
        members.await("cause of the refusal", () -> old.errLines().stream().anyMatch(line -> line.matches(CAUSE)));
        old.kill();
    }

    private void exchange(List<String> server) {
        members.stop(OLD);
        servers.start(OLD, server);
        members.awaitReady(OLD);
    }
}
