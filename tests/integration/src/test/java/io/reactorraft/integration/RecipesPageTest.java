package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.client.Commit;
import io.reactorraft.client.KeyValue;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.TransactionResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.util.retry.Retry;

/**
 * Runs {@code operating/recipes.md} against a real server. The scripts are read from the page and from the file that it
 * links to, and the Java examples stand here as they stand there. The tests take turns, because both forms of a recipe
 * use the same keys.
 */
@Tag("campaign")
@Execution(ExecutionMode.SAME_THREAD)
class RecipesPageTest {
    private static final Path PAGE = Path.of("../../server/docs/operating/recipes.md");
    private static final Path REGISTER = Path.of("../../server/examples/scripts/register-service.sh");
    private static final Logger log = LoggerFactory.getLogger(RecipesPageTest.class);

    @TempDir
    static Path directory;

    private static ServersForClients servers;

    private final RaftClient client = newClient();
    private final Keys<String> keys = client.keys(Codec.utf8());

    private long before;

    @BeforeAll
    static void start() {
        servers = new ServersForClients(directory, 1);
        servers.startAll(ServerProcess.server());
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    private static RaftClient newClient() {
        return servers.client(List.of("n1")).build();
    }

    @AfterEach
    void closeClient() {
        client.close().block(SOON);
    }

    @BeforeEach
    void leaveOnlyAnOldSetting() {
        before = requireNonNull(keys.transaction()
                        .deletePrefix("config/")
                        .put("config/db/user", "old")
                        .commit()
                        .block(SOON))
                .revision();
    }

    @Test
    void eachExampleHasATest() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/reactorraft/integration/RecipesPageTest.java"));

        assertThat(blocks("sh")).hasSize(3);
        assertThat(PAGE).content().contains("](../../examples/scripts/register-service.sh)");
        assertThat(blocks("java"))
                .isNotEmpty()
                .allSatisfy(example -> assertThat(source).containsIgnoringWhitespaces(example));
    }

    @Test
    void curlReplacesAFolderInOneCommit() throws IOException {
        assertThat(run("/v1/transactions", true))
                .contains("config/db/host", "config/db/port")
                .doesNotContain("config/db/user");
        assertThat(commits("config/db/").blockFirst(SOON)).isEqualTo("WRITTEN user=null host=db2 port=5433");
    }

    @Test
    void javaSeesOnlyWholeConfigurations() {
        Mono<TransactionResult> replaced = keys.transaction()
                .deletePrefix("config/db/")
                .put("config/db/host", "db2")
                .put("config/db/port", "5433")
                .commit();

        Flux<Map<String, String>> settings = keys.revision()
                .flatMapMany(now -> keys.commits("config/db/", now + 1)
                        .map(Commit::revision)
                        .startWith(now))
                .concatMap(revision -> keys.range("config/db/", revision).collectMap(KeyValue::key, KeyValue::value))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofSeconds(1)));

        StepVerifier.create(settings)
                .expectNext(Map.of("config/db/user", "old"))
                .then(() -> replaced.block(SOON))
                .expectNext(Map.of("config/db/host", "db2", "config/db/port", "5433"))
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void curlWritesOnlyWhileItHoldsTheLock() throws IOException {
        program("count-stock.sh", "echo 41");
        run("count-stock.sh", true);

        program("count-stock.sh", "curl -fsS -o /dev/null -X DELETE $raft/v1/sessions/$session; echo 40");
        assertThat(run("count-stock.sh", false)).contains("error: 412");
        assertThat(keys.get("stock/tea").map(KeyValue::value).block(SOON)).isEqualTo("41");
    }

    @Test
    void javaWritesUnderTheLockThatThePageNames() {
        Mono<String> countStock = Mono.fromCallable(() -> {
                    assertThat(servers.members()
                                    .send("n1", "GET", "/v1/locks", "")
                                    .body())
                            .contains("\"default/stock\"");
                    return "39";
                })
                .subscribeOn(Schedulers.boundedElastic());
        Mono<TransactionResult> counted = client.coordination()
                .lock("stock")
                .hold(grant -> countStock.flatMap(amount -> keys.transaction()
                        .ifHeld(grant)
                        .put("stock/tea", amount)
                        .commit()));

        assertThat(counted.map(TransactionResult::applied).block(SOON)).isTrue();
        assertThat(keys.get("stock/tea").map(KeyValue::value).block(SOON)).isEqualTo("39");
    }

    @Test
    void curlRegistersAServiceWhileItIsHealthy() throws IOException {
        program("is-healthy.sh", "mkdir healthy-once");
        run("is-healthy.sh", true);

        assertThat(commits("services/orders/").take(2).collectList().block(SOON))
                .containsExactly("WRITTEN 1=10.0.0.7:8080", "SESSION_ENDED 1=null");
    }

    /** Before each round of the script, the check of the health plays another part. */
    @Test
    void curlOutlastsAnOutageASecondStartAndItsSessionButLeavesADeletedKeyAlone() throws IOException {
        program("is-healthy.sh", """
                echo >> rounds
                case $(wc -l < rounds) in
                  2) other=$(curl -fsS -X POST $raft/v1/sessions | tr -dc 0-9)
                     curl -fsS -X PUT -d other "$raft/v1/kv/$key?session=$other"
                     curl -fsS -X DELETE $raft/v1/sessions/$other; touch outage;;
                  3) rm outage;;
                  5) curl -fsS -X DELETE $raft/v1/sessions/$session;;
                  7) curl -fsS -X DELETE $raft/v1/kv/$key;;
                  10) exit 1;;
                esac""");

        assertThat(run("is-healthy.sh", true)).containsOnlyOnce("is not registered again");

        String put = "WRITTEN 1=10.0.0.7:8080";
        String ended = "SESSION_ENDED 1=null";
        assertThat(commits("services/orders/").take(7).collectList().block(SOON))
                .containsExactly(put, "WRITTEN 1=other", ended, put, ended, put, "WRITTEN 1=null");
        assertThat(keys.revision().block(SOON)).isEqualTo(before + 7);
    }

    @Test
    void javaRegistersAServiceUntilItIsCancelled() {
        Disposable listed = keys.register("services/orders/1", "10.0.0.7:8080")
                .doOnError(error -> log.warn("The service is not registered", error))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofSeconds(1)))
                .subscribe();

        StepVerifier.create(commits("services/orders/"))
                .expectNext("WRITTEN 1=10.0.0.7:8080")
                .then(listed::dispose)
                .expectNext("WRITTEN 1=null")
                .thenCancel()
                .verify(SOON);
    }

    /** The commits since this test began, each as its cause and its changes. */
    private Flux<String> commits(String prefix) {
        return keys.commits(prefix, before + 1)
                .map(commit -> commit.changes().stream()
                        .map(change -> change.key().substring(prefix.length()) + "=" + change.value())
                        .collect(Collectors.joining(" ", commit.cause() + " ", "")));
    }

    /** Runs the script that has this text, without its pauses, and returns its output. The programs that it calls see its variables. */
    private static String run(String text, boolean succeeds) throws IOException {
        List<String> blocks = blocks("sh");
        String script = "set -a; sleep() { :; }; curl() { [ ! -e outage ] || return 7; command curl \"$@\"; }\n"
                + blocks.get(0)
                        .replace(
                                "http://127.0.0.1:8001",
                                servers.members().uri("n1", "").toString())
                + Stream.concat(blocks.stream(), Stream.of(Files.readString(REGISTER)))
                        .filter(block -> block.contains(text))
                        .findFirst()
                        .orElseThrow();
        try (ServerProcess shell =
                ServerProcess.runIn(directory, directory.resolve("logs"), "recipe", List.of("sh", "-c", script))) {
            assertThat(shell.awaitExit(SOON) == 0).as(shell.everything()).isEqualTo(succeeds);
            return shell.everything();
        }
    }

    private static void program(String name, String body) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}
