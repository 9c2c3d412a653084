package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.jobs.FlagServers.Release;
import io.reactorraft.jobs.FlagServers.Server;
import io.reactorraft.jobs.WebInstance.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The example with flags and quotas goes through three releases and back, one instance at a time and under load. The second release changes
 * a rule and adds a property, and the third renames a property. A fourth release renames it without a declaration, and must not start.
 * The example also moves from the libraries of the latest release to those of this build, and back.
 */
@Tag("campaign")
class TablesRolloutTest {
    private static final String SOURCE =
            "server/examples/flags-and-quotas/src/main/java/io/reactorraft/examples/flags/FlagService.java";

    private static final Map<String, String> RULE_AND_OWNER = Map.of(
            "long left = ", "if (amount > 100) throw new Rejected(\"at most 100 at once\"); long left = ",
            "long used) {}", "long used, @Nullable String owner) {}",
            "@RequestParam long limit", "@RequestParam long limit, @RequestParam @Nullable String owner",
            "new Quota(limit, used)", "new Quota(limit, used, owner)",
            " + amount))", " + amount, quota.owner()))");

    private static List<Release> releases = List.of();

    @TempDir
    Path directory;

    @BeforeAll
    static void compileTheReleases(@TempDir Path folder) throws IOException {
        List<Map<String, String>> changes = List.of(
                Map.of(),
                RULE_AND_OWNER,
                renamed("@com.fasterxml.jackson.annotation.JsonProperty(\"used\") long spent"),
                renamed("long spent"));
        releases = IntStream.range(0, changes.size())
                .mapToObj(i -> compile(i + 1, changes.get(i), Build.TODAY, folder))
                .toList();
        for (Release release : releases) {
            assertThat(Files.readString(release.classes().resolve("FlagService.java")))
                    .doesNotContainIgnoringCase("version");
        }
    }

    private static Release compile(int number, Map<String, String> changes, Build build, Path folder) {
        return new Release(number, build, ChangedSource.compile(build.root().resolve(SOURCE), changes, build, folder));
    }

    private static Map<String, String> renamed(String component) {
        Map<String, String> changes = new LinkedHashMap<>(RULE_AND_OWNER);
        changes.put("long used, ", component + ", ");
        changes.put("Quota::used", "Quota::spent");
        changes.put(".used()", ".spent()");
        return changes;
    }

    private static Release release(int number) {
        return releases.get(number - 1);
    }

    @Test
    void withFixedMembers() {
        try (Places places = Places.fixed(directory)) {
            rollOutAndBack(places);
        }
    }

    @Test
    @FullCampaign
    void inTheDatabase() {
        try (Places places = Places.inDatabase(directory)) {
            rollOutAndBack(places);
        }
    }

    static Stream<Arguments> upgrades() {
        return (Campaigns.areFull() ? Stream.of(3, 4) : Stream.of(3))
                .flatMap(boot -> Stream.of(Arguments.of("fixed members", boot), Arguments.of("database", boot)));
    }

    /** On Spring Boot 3, the release reads and writes its rows, events and idempotency keys with Jackson 2. */
    @ParameterizedTest(name = "{0} from Spring Boot {1}")
    @MethodSource("upgrades")
    void anUpgradeOfTheLibrariesAndItsRollbackLoseNothing(String mode, int boot) {
        Release old = compile(1, Map.of(), ReleasedLibraries.latest().onBoot(boot), directory);
        try (Places places = mode.equals("database") ? Places.inDatabase(directory) : Places.fixed(directory);
                FlagServers servers = new FlagServers(places)) {
            servers.startAll(old);
            try (Tenant tenant = new Tenant("north", servers)) {
                check(servers, List.of(tenant));
                for (Release next : List.of(release(1), old)) {
                    for (int place = 0; place < places.size(); place++) {
                        servers.replace(place, next);
                        if (place == 0) { // each build leads the other
                            servers.at(0).lead();
                            assertARetryTakesEffectOnce(servers.at(0), servers.at(1));
                            assertARetryTakesEffectOnce(servers.at(1), servers.at(0));
                        }
                        check(servers, List.of(tenant));
                    }
                }
                tenant.awaitTheAuditOfEachFlag();
            }
            assertNoAlarmWasRaised(servers);
        }
    }

    private static void rollOutAndBack(Places places) {
        try (FlagServers servers = new FlagServers(places)) {
            servers.startAll(release(1));
            try (Tenant north = new Tenant("north", servers);
                    Tenant south = new Tenant("south", servers)) {
                List<Tenant> tenants = List.of(north, south);
                check(servers, tenants);
                // The third release has all changes, so the sample leaves out the second.
                for (int number : Campaigns.areFull() ? List.of(2, 3, 2, 1) : List.of(3, 1)) {
                    for (int place = 0; place < places.size(); place++) {
                        servers.replace(place, release(number));
                        check(servers, tenants);
                    }
                }
                tenants.forEach(Tenant::useEachOwnedQuota);

                if (places.areFixed()) {
                    servers.stop(0);
                }
                assertThat(servers.launch(0, release(4)).outcome()).contains("ShapeException", "quotas", "used");
                check(servers, tenants);

                // Only a later release can show that the first release has kept the owners.
                servers.start(places.areFixed() ? 0 : places.size(), release(3));
                check(servers, tenants);
                tenants.forEach(Tenant::awaitTheAuditOfEachFlag);
            }
            assertNoAlarmWasRaised(servers);
        }
    }

    /** An alarm ends with its instance, but the log keeps it. */
    private static void assertNoAlarmWasRaised(FlagServers servers) {
        assertThat(servers.warnings())
                .noneMatch(line ->
                        line.matches(".*(applies nothing|the hash of|the command at index|was not delivered).*"));
    }

    private static void check(FlagServers servers, List<Tenant> tenants) {
        tenants.forEach(tenant -> tenant.awaitRounds(Campaigns.share(10, 2)));
        for (Server server : servers.balanced()) {
            tenants.forEach(tenant -> tenant.assertNothingIsLostAt(server));
            assertThat(server.alarms()).doesNotContain("APPLIER_HALTED", "OUTCOME_DIFFERS", "STATE_DIFFERS");
            assertThat(server.readiness()).isEqualTo(200);
            assertAppliesItsOwnRule(server);
        }
    }

    private static void assertAppliesItsOwnRule(Server server) {
        assertThat(answered(server, "/tenants/rule/quotas/large?limit=1000000").status())
                .isEqualTo(200);
        Answer large = answered(server, "/tenants/rule/quotas/large/use?amount=101");
        if (server.release().number() == 1) {
            assertThat(large.status()).as(large.body()).isEqualTo(200);
        } else {
            assertThat(large.body()).contains("at most 100 at once");
        }
    }

    private static void assertARetryTakesEffectOnce(Server first, Server retried) {
        String key = UUID.randomUUID().toString();
        String quota = "/tenants/retry/quotas/" + key;
        assertThat(answered(first, quota + "?limit=10").status()).isEqualTo(200);
        assertThat(answered(first, quota + "/use?amount=3", key).body()).isEqualTo("7");
        assertThat(answered(retried, quota + "/use?amount=3", key).body()).isEqualTo("7");
        assertThat(answered(retried, quota + "/use?amount=4", key).status()).isEqualTo(409);
    }

    private static Answer answered(Server server, String path) {
        return answered(server, path, UUID.randomUUID().toString());
    }

    /** A busy machine may be between two leaders. */
    private static Answer answered(Server server, String path, String key) {
        Answer[] answer = new Answer[1];
        Instance.await("an answer to " + path, () -> {
            answer[0] = server.post(path, "", "Idempotency-Key", key).join();
            return answer[0].status() != 503;
        });
        return answer[0];
    }
}
