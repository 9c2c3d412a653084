package io.reactorraft.server.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.Ran;
import io.reactorraft.server.cli.SingleServer;
import io.reactorraft.server.cli.remote.UuidV7;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Transactions and lifetimes at the command line. The tests share a server, and each has a prefix of its own. */
@Tag("slow")
class ManyKeysTest {

    @TempDir
    static Path directory;

    private static SingleServer server;

    @BeforeAll
    static void start() {
        server = new SingleServer(directory.resolve("n1"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void aTransactionChangesAllOrNothingAndIsMadeOnce() throws IOException {
        String file = file(
                "{'if':[{'key':'t/a','exists':false}],'then':[{'put':'t/a','text':'1'},{'put':'t/b','text':'2'}]}");
        String[] once = {"transaction", "--file", file, "--idempotency-key", UuidV7.orNext(null)};
        Ran first = server.run(once);
        assertThat(first).isEqualTo(new Ran(0, "revision " + entry("t/b").path("revision") + "\n", ""));
        server.run("delete", "t/b");

        assertThat(server.run(once)).isEqualTo(first);
        assertFails(server.run("transaction", "--file", file), 1, "if[0]");
        assertFails(
                server.run("transaction", "--file", file("{'then':[{'delete':'t/a'}]}\n{}")),
                1,
                ":2: has a second object");
        assertThat(keys("t/")).containsExactly("t/a");
    }

    @Test
    void aHolderWhoHasLostItsLockChangesNothing() throws IOException {
        long session = server.openSession();
        String fence = server.ask("PUT", "/v1/locks/a%26b?request=1&session=" + session)
                .path("fence")
                .asString();
        assertThat(server.runWithToken(fence, "put", "h/a", "1", "--if-held=a&b")
                        .code())
                .isZero();
        server.ask("DELETE", "/v1/sessions/" + session);

        for (String[] change : List.of(
                new String[] {"put", "h/a", "2", "--if-held=a&b"},
                new String[] {"delete", "h/a", "--if-held=a&b"},
                new String[] {"delete", "--prefix=h/", "--if-held=a&b"},
                new String[] {"transaction", "--file", file("{'then':[{'delete':'h/a'}]}"), "--if-held=a&b"})) {
            assertFails(server.runWithToken(fence, change), 1, "(precondition)");
        }
        assertFails(server.run("delete", "h/a", "--if-held=a&b"), 2, "RAFT_FENCING_TOKEN, which is not set");
        assertThat(server.run("get", "h/a").out()).isEqualTo("1");
    }

    @Test
    void aDeadlineIsShownAndStaysOnlyIfItIsKept() throws IOException {
        server.run("put", "l/a", "1", "--ttl", "365d");
        String deadline = entry("l/a").path("expiresAt").asString();
        assertThat(Instant.parse(deadline)).isAfter(Instant.now().plus(Duration.ofDays(364)));
        server.run("put", "l/a", "2", "--ttl", "keep");
        assertThat(server.run("range", "l/").out()).contains("LIFETIME", "2  expires " + deadline);
        server.run("put", "l/a", "3");
        assertThat(server.run("range", "l/").out()).contains("VALUE\n").endsWith(" 3\n");
        assertFails(server.run("put", "l/a", "4", "--ttl", "300"), 2, "its unit is missing");
    }

    @Test
    void aSessionAndItsEndAreShown() throws IOException {
        long session = server.openSession();
        long revision = server.ask("PUT", "/v1/kv/s/a?session=" + session)
                .path("revision")
                .asLong();
        assertThat(entry("s/a").path("session").asLong()).isEqualTo(session);
        assertThat(server.run("range", "s/").out()).contains("ends with session " + session);
        server.ask("DELETE", "/v1/sessions/" + session);
        assertThat(server.run("watch", "s/", "--from=" + revision, "--count=2").out())
                .endsWith("delete  s/a  (session-ended)\n");
    }

    @Test
    void whatRangePrintsIsImported() throws IOException {
        server.run("put", "i/ä", "\0ü");
        server.run("put", "i/token", "", "--ttl=1h");
        server.ask("PUT", "/v1/kv/i/service?session=" + server.openSession());
        Instant deadline = Instant.parse(entry("i/token").path("expiresAt").asString());
        String file = file(server.run("range", "i/", "-o", "json").out()
                + "{'key':'i/old','text':'','expiresAt':'2001-01-01T00:00:00Z'}");
        assertThat(server.run("delete", "--prefix=i/").out()).startsWith("deleted 3 keys, revision");

        Ran ran = server.run("import", file);

        assertThat(ran.out()).startsWith("imported 2 keys, revision");
        assertThat(ran.err())
                .contains("a session: 'i/service'", "expired: 'i/old'")
                .hasLineCount(2);
        assertThat(keys("i/")).containsExactly("i/token", "i/ä");
        assertThat(server.run("get", "i/ä").out()).isEqualTo("\0ü");
        assertThat(Instant.parse(entry("i/token").path("expiresAt").asString()))
                .isBetween(deadline.minusSeconds(60), deadline.plusSeconds(60));
    }

    /** The limits are those of changes, of bytes, and of JSON, in which a control character takes six bytes. */
    @ParameterizedTest
    @CsvSource({"1000, 0, 1, 1, 1", "1001, 0, 1, 2, 2", "2, 0, 700000, 2, 1", "400, 1000, 1, 2, 1"})
    void beyondALimitTheWorkIsDoneInSteps(int count, int controls, int valueBytes, int imports, int deletes)
            throws IOException {
        server.run("put", "m0", "stays");
        Ran imported =
                server.run("import", file(lines("m/" + "\\u0001".repeat(controls), count, valueBytes)), "-o", "json");
        assertThat(imported.out()).contains("\"transactions\":" + imports, "\"imported\":" + count);
        assertThat(imported.err().contains("in steps")).isEqualTo(imports > 1);

        Ran deleted = server.run("delete", "--prefix=m/", "-o", "json");
        assertThat(deleted.out()).contains("\"transactions\":" + deletes, "\"deleted\":" + count);
        assertThat(deleted.err().contains("in steps")).isEqualTo(deletes > 1);
        assertThat(keys("m")).containsExactly("m0");
    }

    @Test
    void aFaultBehindTheFirstStepIsFoundBeforeTheFirstWrite() throws IOException {
        assertFails(
                server.run("import", file(lines("f/", 1500, 1) + "{'key':'f//','text':''}")),
                1,
                ":1501: a key must not");
        assertThat(keys("f/")).isEmpty();
    }

    @Test
    void aFlatObjectIsImportedUnderAnotherPrefix() throws IOException {
        String file = file("{'prod/port':'5432'}");
        assertFails(server.run("import", file, "--flat", "--add-prefix="), 2, "it is empty");
        assertFails(server.run("import", file, "--flat", "--add-prefix=/test/"), 2, "begin with a slash");

        Ran ran = server.run("import", file, "--flat", "--strip-prefix=prod/", "--add-prefix=test/");

        assertThat(ran.out()).startsWith("imported 1 key");
        assertThat(entry("test/port").path("value").binaryValue()).asString().isEqualTo("5432");
        assertThat(keys("prod/")).isEmpty();
    }

    @Test
    void aDeleteWhoseMeaningIsInDoubtDeletesNothing() throws IOException {
        server.run("put", "d/a", "1");
        assertFails(server.run("delete", "--prefix", ""), 2, "would delete all keys");
        assertFails(server.run("delete", "d/a", "--prefix=d/"), 2, "not both");
        assertFails(server.run("delete", "--prefix=d/", "--if-match=1"), 2, "for one KEY");
        assertFails(server.run("delete", "", "--prefix"), 2, "would delete all keys");
        assertFails(server.run("delete", "--prefix"), 2, "give a KEY");
        assertFails(server.run("delete", "d/", "--prefix", ""), 2, "not both");
        assertFails(server.run("delete", "d/", "--prefix="), 2, "not both");
        assertFails(server.run("delete", "d/", "--prefix=false"), 2, "not both");
        assertFails(server.run("delete", "d/a", "--dry-run"), 2, "is for --prefix");
        assertFails(server.run("delete", "--prefix", "d/", "--dryrun"), 2, "--dry-run");
        assertFails(server.run("delete", "d/", "--prefix", "--dryrun"), 2, "not both");
        assertThat(server.run("delete", "--prefix", "-d").out()).startsWith("no key begins with '-d'");
        assertFails(server.run("delete", "-d"), 2, "put -- before a key");
        assertThat(server.run("delete", "--prefix=d/\r")).isEqualTo(new Ran(1, "no key begins with 'd/\\r'\n", ""));
        assertThat(keys("d/")).containsExactly("d/a");
    }

    @ParameterizedTest
    @CsvSource({
        "e/a, e/ --prefix",
        "e/a, --prefix e/",
        "e/a, e/ --prefix -o json",
        "--prefix/a, --prefix -- --prefix",
        "-e/a, --prefix -- -e/"
    })
    void thePrefixMayStandBeforeOrBehindItsFlag(String key, String arguments) throws IOException {
        server.run("put", "e0", "stays");
        server.run("put", "--", key, "1");
        assertThat(server.run(("range " + arguments).split(" ")).out())
                .contains(key)
                .doesNotContain("e0");
        assertThat(server.run(("delete " + arguments).split(" ")).code()).isZero();
        assertThat(keys(key)).isEmpty();
        assertThat(keys("e")).containsExactly("e0");
    }

    @Test
    void otherCommandsKnowThePrefixFlagOfEtcd() {
        assertThat(server.run("watch", "e/", "--prefix", "--count=0").code()).isZero();
        assertFails(server.run("get", "e/", "--prefix"), 2, "raft-server range PREFIX");
    }

    @Test
    void aDryRunShowsWhatWouldHappenAndChangesNothing() throws IOException {
        server.run("import", file(lines("p/n", 600, 1) + "{'key':'p/ab','text':'1'}{'key':'p/b','text':'1'}"));
        server.run("put", "p/c", "2", "--ttl=1h");
        JsonNode before = server.ask("GET", "/v1/kv?prefix=p/");
        String few =
                "{'key':'p/a','text':'2'}{'key':'p/ab','text':'1'}{'key':'p/b','text':'2'}{'key':'p/c','text':'2'}";

        assertThat(server.run("import", "--dry-run", file(few)).out().lines())
                .containsExactly(
                        "create     p/a",
                        "same       p/ab",
                        "overwrite  p/b",
                        "overwrite  p/c",
                        "would import 4 keys, and overwrite 2; nothing was changed");
        assertThat(server.run("import", file(few + lines("p/n", 601, 1)), "--dry-run", "-o", "json")
                        .out())
                .contains("\"wouldImport\":605", "\"create\":[\"p/a\",\"p/n600\"],\"overwrite\":[\"p/b\",\"p/c\"]");
        assertThat(server.run("delete", "p/", "--prefix", "--dry-run").out())
                .startsWith("p/ab\np/b\n")
                .endsWith("p/n99\nwould delete 603 keys; nothing was changed\n");
        assertThat(server.run("delete", "--prefix", "--dry-run", "p/b", "-o", "json")
                        .out())
                .isEqualTo("{\"dryRun\":true,\"keys\":[\"p/b\"],\"wouldDelete\":1}\n");
        assertThat(server.run("delete", "--prefix=p/x", "--dry-run").code()).isOne();
        assertThat(server.ask("GET", "/v1/kv?prefix=p/")).isEqualTo(before);
    }

    @Test
    void aFileStoresBinaryValuesOnlyOnRequest() throws IOException {
        String keys = "{'key':'w/a','value':'5432'}";
        String change = "{'then':[{'put':'w/b','value':'true'}]}";
        assertFails(server.run("import", file(keys)), 1, "add --binary");
        assertFails(server.run("transaction", "--file", file(change)), 1, "then[0]: 'value' is read as base64");
        assertThat(server.ask("GET", "/v1/kv?prefix=w/").findValuesAsString("value"))
                .isEmpty();

        assertThat(server.run("import", file(keys), "--binary").code()).isZero();
        assertThat(server.run("transaction", "--file", file(change), "--binary").code())
                .isZero();
        assertThat(server.ask("GET", "/v1/kv?prefix=w/").findValuesAsString("value"))
                .containsExactly("5432", "true");
        assertThat(server.run(
                                "import",
                                file(server.run("range", "w/", "-o", "json").out()))
                        .err())
                .isEmpty();
        server.run("delete", "--prefix=w/");
    }

    @Test
    void aCapitalMIsRefusedWhereverADurationIsTyped() throws IOException {
        String why = "minutes or months";
        assertFails(server.run("transaction", "--file", file("{'then':[{'put':'w/c','text':'','ttl':'6M'}]}")), 1, why);
        assertFails(server.run("put", "w/c", "1", "--ttl", "6M"), 2, why);
        assertFails(server.run("settings", "idempotencyWindow=10M"), 1, why);
        assertThatThrownBy(() -> server.ask("PUT", "/v1/kv/w/c?ttl=6M")).hasMessageContaining(why);
    }

    @Test
    void compactDropsADeletedValue() throws IOException {
        server.run("put", "c/a", "secret");
        long revision = entry("c/a").path("revision").asLong();
        server.run("delete", "c/a");
        assertThat(server.run("compact", "--revision=" + revision).out())
                .isEqualTo("compacted up to revision " + revision + "\n");
        assertThat(server.run("get", "c/a", "--revision=" + revision).out()).isEqualTo("secret");
        server.run("compact");
        assertFails(server.run("get", "c/a", "--revision=" + revision), 1, "(compacted)");
    }

    static void assertFails(Ran ran, int code, String why) {
        assertThat(ran.err()).contains(why);
        assertThat(ran.code()).as(ran.err()).isEqualTo(code);
    }

    static String lines(String prefix, int count, int valueBytes) {
        return IntStream.range(0, count)
                .mapToObj(
                        number -> "{\"key\":\"" + prefix + number + "\",\"text\":\"" + "v".repeat(valueBytes) + "\"}\n")
                .collect(Collectors.joining());
    }

    private static String file(String json) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "", ".json"), json.replace('\'', '"'))
                .toString();
    }

    private static JsonNode entry(String key) throws IOException {
        return Json.parse(server.run("get", key, "-o", "json").out().getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> keys(String prefix) throws IOException {
        return server.ask("GET", "/v1/kv?prefix=" + prefix).findValuesAsString("key");
    }
}
