package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.Grant;
import io.reactorraft.harness.Java;
import io.reactorraft.integration.KeyClient.Write;
import io.reactorraft.integration.ServerCluster.Answer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** The store refuses the write of a holder that has lost its lock, and a refusal stays a refusal when the write is sent again. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class GuardedWritesTest {
    private ServersForClients servers;
    private MemberProcesses members;
    private KeyClient http;

    @BeforeAll
    void start(@TempDir Path directory) {
        servers = new ServersForClients(directory, 1);
        servers.startAll(QuickStart.jar());
        members = servers.members();
        http = new KeyClient(members, "n1");
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    @Test
    @Tag("campaign")
    void aPausedHolderIsRefusedBeforeItsSuccessorHasWritten(@TempDir Path logs) {
        try (ServerProcess holder =
                ServerProcess.run(logs, "holder", Java.quick().running(Holder.class, servers.address("n1")))) {
            holder.awaitOut("written"::equals, SOON);
            holder.signal("STOP");
            members.await(
                    "end of the holder's session",
                    () -> members.get("n1", "/v1/locks?prefix=default/paused")
                            .path("locks")
                            .isEmpty());
            long fence = LockClient.open(members, "n1").take("default/paused", 1);
            long revision = http.revision();

            holder.signal("CONT");

            holder.awaitOut("refused by condition 0"::equals, SOON);
            assertThat(http.revision()).isEqualTo(revision);
            http.apply(Write.put("paused?lock=default/paused&fence=" + fence, "successor"));
        }
    }

    /** Takes a lock at the given server, and writes until the server refuses. It ignores its client's news that the lock is lost. */
    static final class Holder {
        private Holder() {}

        public static void main(String[] addresses) {
            RaftClient client =
                    RaftClient.builder(List.of(addresses)).requestTimeout(SOON).build();
            Keys<String> keys = client.keys(Codec.utf8());
            // The first transaction takes longest, and must not use up the session.
            keys.transaction().put("paused", "nobody").commit().block();
            CompletableFuture<Grant> granted = new CompletableFuture<>();
            client.coordination()
                    .lock("paused")
                    .hold(grant -> Mono.never().doOnSubscribe(begun -> granted.complete(grant)))
                    .subscribe(nothing -> {}, granted::completeExceptionally);
            keys.transaction()
                    .ifHeld(granted.join())
                    .put("paused", "holder")
                    .commit()
                    .repeat()
                    .takeUntil(result -> !result.applied())
                    .map(result -> result.applied() ? "written" : "refused by condition " + result.failedCondition())
                    .distinctUntilChanged()
                    .doOnNext(System.out::println)
                    .blockLast();
        }
    }

    @Test
    void aFreedHolderIsRefusedWhileTheLockStillHasItsToken() {
        long fence = LockClient.open(members, "n1").take("default/freed", 1);
        String guarded = "freed?lock=default/freed&fence=" + fence;
        http.apply(Write.put(guarded, "held"));

        RaftClient operator = servers.client(members.ids()).requestTimeout(SOON).build();
        try {
            assertThat(operator.coordination().admin().freeLock("freed").block(SOON))
                    .isTrue();
        } finally {
            operator.close().block(SOON);
        }

        assertThat(List.of(
                        Write.put(guarded, "lost"),
                        Write.delete(guarded),
                        Write.transaction("{'lock':'default/freed','fence':" + fence + "}", "{'delete':'freed'}")))
                .extracting(write -> http.send(write).status())
                .containsOnly(412);
        assertThat(members.get("n1", "/v1/locks/default/freed").path("fence").asLong())
                .isEqualTo(fence);
        assertThat(http.read("freed").body()).isEqualTo("held");
    }

    @Test
    void eachAnswerIsRepeatedAfterItsReasonIsGoneAndAfterASnapshot() {
        LockClient full = LockClient.open(members, "n1");
        LockClient ended = LockClient.open(members, "n1");
        long held = full.take("held", 1);
        long lost = ended.take("lost", 1);
        ended.end();
        http.apply(Write.thousand("many", "'text':'v','session':" + full.session()));
        List.of("many/more", "taken", "two/a", "two/b").forEach(key -> http.apply(Write.put(key, "v")));
        List<Write> writes = List.of(
                Write.transaction(
                        "{'key':'none','exists':false},{'key':'taken','revision':0}", "{'put':'new','text':'v'}"),
                Write.put("new?lock=lost&fence=" + lost, "v"),
                Write.put("new?session=" + ended.session(), "v"),
                Write.put("new?session=" + full.session(), "v"),
                Write.transaction("", "{'deletePrefix':'many/'}"),
                Write.transaction("{'lock':'held','fence':" + held + "}", "{'deletePrefix':'two/'}"));
        List<Answer> first = writes.stream().map(http::send).toList();
        assertThat(first).extracting(Answer::status).containsExactly(412, 412, 410, 409, 413, 200);
        assertThat(first.get(0).json().path("condition").asInt()).isEqualTo(1);
        assertThat(first.get(5).json().path("deleted").asInt()).isEqualTo(2);

        http.apply(Write.delete("taken"));
        http.apply(Write.delete("many/0"));
        full.release("held", 1);
        long revision = http.revision();
        assertRepeated(writes, first);

        members.json("n1", "POST", "/v1/snapshot", "");
        members.process("n1").kill();
        servers.startAll(QuickStart.jar());
        assertRepeated(writes, first);
        Write used = writes.get(0);
        Write other = new Write(used.method(), used.path(), used.body().replace("new", "other"), used.idempotencyKey());
        assertThat(http.send(other).status()).isEqualTo(422);
        assertThat(http.revision()).isEqualTo(revision);
    }

    private void assertRepeated(List<Write> writes, List<Answer> first) {
        assertThat(writes.stream().map(http::send).map(Answer::body))
                .containsExactlyElementsOf(first.stream().map(Answer::body).toList());
    }
}
