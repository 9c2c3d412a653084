package io.reactorraft.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.cli.options.LayeredDefaults;
import io.reactorraft.server.cli.serve.MemberFile;
import io.reactorraft.server.cli.serve.ServeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;

/** Text with a character that is invisible, or only looks right, is refused. It never names another member, cluster or file. */
class MistypedTextTest {

    /** Ways to mistype any value, with the character that the refusal must name. */
    private static final Map<String, String> AROUND = Map.of(
            "\u201C%s\u201D", "U+201C",
            "`%s`", "U+0060",
            "%s\u200B", "U+200B",
            "\uFEFF%s", "U+FEFF",
            "%s\u00A0", "U+00A0");

    private static final String CLUSTER = "n1=127.0.0.1:7001";

    /** A valid value for each setting that is neither a file nor an address. */
    private static final Map<String, String> VALUES = Map.ofEntries(
            Map.entry("id", "n1"),
            Map.entry("cluster-id", "prod"),
            Map.entry("initial-cluster", CLUSTER),
            Map.entry("http-hosts", "proxy"),
            Map.entry("found-without", "n2"),
            Map.entry("force-new-cluster", "n1@7"),
            Map.entry("leader-priority", "1"),
            Map.entry("snapshot-entries", "1"),
            Map.entry("snapshot-bytes", "64MiB"),
            Map.entry("heartbeat", "100ms"),
            Map.entry("election-timeout", "1s"),
            Map.entry("request-timeout", "1s"),
            Map.entry("sync", "batch"),
            Map.entry("log-format", "json"),
            Map.entry("learner", "false"),
            Map.entry("halt-on-other-outcome", "true"),
            Map.entry("insecure", "peer"),
            Map.entry("transition", "peer"));

    @TempDir
    Path directory;

    static Stream<String> settings() {
        return LayeredDefaults.names(CommandSpec.forAnnotatedObject(new ServeOptions())).stream();
    }

    @ParameterizedTest
    @Tag("slow")
    @MethodSource("settings")
    void everySettingIsRefusedAsAFlagAsAVariableAndInAFile(String name) throws IOException {
        boolean isAddress = name.matches(".*-(listen|advertise)|join");
        String value = VALUES.getOrDefault(
                name, isAddress ? "127.0.0.1:7001" : directory.resolve("d").toString());
        for (Map.Entry<String, String> mistake : AROUND.entrySet()) {
            String typed = mistake.getKey().formatted(value);
            Path file = Files.writeString(directory.resolve("server.yaml"), name + ": '" + typed + "'\n");

            refused(check(name, Map.of(), "--" + name + "=" + typed), mistake.getValue());
            refused(check(name, Map.of(LayeredDefaults.variable(name), typed)), mistake.getValue());
            refused(check(name, Map.of(), "--config", file.toString()), mistake.getValue());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "id | n\uFF11 | U+FF11",
                "id | n\u20131 | U+2013",
                "cluster-id | pr\u00A0od | U+00A0",
                "cluster-id | \u201C\u201D | U+201C",
                "data-dir | da\u200Bta | U+200B",
                "data-dir | data\u200B/ | U+200B",
                "http-advertise | \uFF4Cocalhost:8001 | U+FF4C",
                "http-advertise | \u066127.0.0.1:8001 | U+0661",
                "http-listen | 127.0.0.1\uFF1A8001 | U+FF1A",
                "initial-cluster | n1\uFF1D127.0.0.1:7001 | U+FF1D",
                "initial-cluster | n1=127.0.0.1:7001\uFF0Cn2=127.0.0.1:7002 | U+FF0C",
                "initial-cluster | n1=\uFF1127.0.0.1:7001 | U+FF11",
                "join | \uFF4Cocalhost:7001 | U+FF4C",
                "join | \u200B | U+200B",
                "leader-priority | \u221210 | U+2212",
                "snapshot-bytes | \uFF164MiB | U+FF16",
                "heartbeat | 100\u00A0ms | U+00A0"
            })
    void aCharacterInsideAValueIsNamed(String name, String typed, String character) {
        refused(check(name, Map.of(LayeredDefaults.variable(name), typed)), character);
    }

    @ParameterizedTest
    @CsvSource({"RAFT_DATA_DIR\u200B,U+200B", "\u00A0RAFT_ID,U+00A0", "\uFF32AFT_ID,U+FF32", "RAFT\u2013ID,U+2013"})
    void aVariableThatOnlyLooksLikeOursIsNotIgnored(String name, String character) {
        refused(check("", Map.of(name, "other")), character);
    }

    /** A start script may have made the folder with {@code mkdir -p}. */
    @Test
    void anEmptyFolderWithAMistypedNameIsNotTakenForANewMember() throws IOException {
        Path mistyped = Files.createDirectory(directory.resolve("data\u200B"));

        refused(check("data-dir", Map.of(), "--data-dir", mistyped.toString()), "U+200B");
    }

    @Test
    void aDirectoryThatWasMadeUnderMistypedNamesStillOpens() throws IOException {
        Path used = Files.createDirectory(directory.resolve("data\u200B"));
        new MemberFile("n1", "\u201Cprod\u201D", CLUSTER + ",n2=\uFF4Eode\u200B:7002").write(used);
        Path file = Files.writeString(directory.resolve("server.yaml"), "id: n1\ncluster-id: prod\ndata-dir: " + used);

        Ran ran = Ran.run(Map.of(), "check-config", "--config", file.toString(), "--insecure");

        assertThat(ran.out()).as(ran.err()).startsWith("ok: n1 of cluster \u201Cprod\u201D in " + directory);
    }

    /** The word with the percent sign is mistyped. No command gets as far as to ask a member. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(
            strings = {
                "check-config --config %DIR/f",
                "status --profile %DIR/f",
                "status --token-file %DIR/f",
                "status --tls-ca %DIR/f",
                "status --endpoints %127.0.0.1:1",
                "status --timeout %1s",
                "status -o %json",
                "get k --consistency %stale",
                "put k v --ttl %keep",
                "put k --file %DIR/f",
                "import %DIR/f",
                "transaction --file %DIR/f",
                "backup --to %DIR/f",
                "settings %quota=1MiB",
                "transfer %n1",
                "member remove %n1",
                "member add %n1 127.0.0.1:1",
                "member add n1 %127.0.0.1:1",
                "member apply %n1=127.0.0.1:1",
                "wal inspect --data-dir %DIR/d",
                "demo --data-dir %DIR/d",
                "certs --out %DIR/d n1=127.0.0.1",
                "certs --out DIR/d %n1=127.0.0.1",
                "certs --out DIR/d --cluster-id %prod n1=127.0.0.1",
                "restore --from %DIR/f --check",
                "restore --from DIR/f --data-dir %DIR/d --id n1 --cluster-id prod --initial-cluster " + CLUSTER,
                "restore --from DIR/f --data-dir DIR/d --id %n1 --cluster-id prod --initial-cluster " + CLUSTER,
                "restore --from DIR/f --data-dir DIR/d --id n1 --cluster-id %prod --initial-cluster " + CLUSTER,
                "restore --from DIR/f --data-dir DIR/d --id n1 --cluster-id prod --initial-cluster %" + CLUSTER
            })
    void everyCommandRefusesAMistypedValue(String line) {
        AROUND.forEach((form, character) -> {
            List<String> arguments = Stream.of(line.split(" "))
                    .map(word -> word.startsWith("%") ? form.formatted(word.substring(1)) : word)
                    .map(word -> word.replace("DIR", directory.toString()))
                    .toList();

            refused(Ran.run(Map.of("RAFT_ENDPOINTS", "127.0.0.1:1", "RAFT_TIMEOUT", "1ms"), arguments), character);
            assertThat(directory).isEmptyDirectory();
        });
    }

    @Test
    void aMistypedTokenIsRefusedAndNotShown() throws IOException {
        for (Map.Entry<String, String> mistake : AROUND.entrySet()) {
            // After a space, U+FEFF is no byte-order mark.
            Path file = Files.writeString(
                    directory.resolve("token"), " " + mistake.getKey().formatted("s3cret"));
            Ran ran = Ran.at("127.0.0.1:1", "status", "--token-file", file.toString());

            refused(ran, mistake.getValue());
            assertThat(ran.err()).contains(file.toString()).doesNotContain("s3cret");
        }
    }

    @Test
    void aMistypedFencingTokenIsRefused() {
        AROUND.forEach((form, character) -> refused(
                Ran.run(
                        Map.of("RAFT_FENCING_TOKEN", form.formatted("7"), "RAFT_ENDPOINTS", "127.0.0.1:1"),
                        "put",
                        "k",
                        "v",
                        "--if-held",
                        "job"),
                character));
    }

    @Test
    void aNewMemberDoesNotInheritAMistypedClusterId() throws IOException {
        String out = directory.resolve("certs").toString();
        Ran.run(Map.of(), "certs", "--out", out, "--cluster-id", "prod", CLUSTER);
        Path settings = directory.resolve("certs/n1/server.yaml");
        Files.writeString(settings, Files.readString(settings).replace("'prod'", "\u201Cprod\u201D"));

        refused(Ran.run(Map.of(), "certs", "--out", out, "n2=127.0.0.2"), "U+201C");
        assertThat(directory.resolve("certs/n2")).doesNotExist();
    }

    /** Checks a valid configuration that lacks the setting {@code without}. */
    private Ran check(String without, Map<String, String> variables, String... flags) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "RAFT_ID", "n1", "RAFT_DATA_DIR", directory.resolve("d").toString(), "RAFT_INITIAL_CLUSTER", CLUSTER));
        environment.remove(LayeredDefaults.variable(without));
        environment.putAll(variables);
        List<String> arguments = new ArrayList<>(List.of("check-config"));
        arguments.addAll(List.of(flags));
        return Ran.run(environment, arguments);
    }

    private static void refused(Ran ran, String character) {
        assertThat(ran.code()).as(ran.out()).isIn(1, 2);
        assertThat(ran.err()).contains(character).hasLineCount(1);
    }
}
