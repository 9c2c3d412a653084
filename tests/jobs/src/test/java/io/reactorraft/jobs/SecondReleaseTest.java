package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.jobs.WebInstance.Answer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * A web application goes from {@link FirstSeats} to {@link SecondSeats}, back, and forward again, one instance at a time and under load.
 * The last instance first starts with a changed rule, and then with the former rule. One group goes through all of that, because the starts
 * take most of the time.
 */
@Tag("campaign")
class SecondReleaseTest {
    private static final String NEW_TYPE = "{\"type\":\"invite\",\"guest\":\"guest\"}";
    private static final String NEW_CONSTANT = Customers.purchase("duke", 0, "BOX", false);
    private static final String NEW_PROPERTY = Customers.purchase("carl", 0, "STALLS", true);
    private static final int LOWER_LIMIT = 2;

    @TempDir
    Path directory;

    @Test
    void withFixedMembers() {
        try (SeatServers servers = SeatServers.fixed(directory)) {
            servers.startAll(FirstSeats.class);
            try (Customers customers = new Customers(servers)) {
                goForwardAndBack(servers, customers);
                replace(servers, customers, 0, SecondSeats.class);
                replace(servers, customers, 1, SecondSeats.class);

                // Nobody can ask the last old member while it is down, so only the declared version protects it.
                servers.stop(2);
                assertRefused(servers.at(0), List.of("n2"), NEW_TYPE, NEW_CONSTANT);

                SeatServer changed = servers.launch(2, SecondSeats.class, LOWER_LIMIT);
                // A fixed member is ready without its group, so its readiness has to be withdrawn.
                Instance.await(
                        "the refusal of traffic in " + changed.instance().log(),
                        () -> changed.instance().warnings().stream()
                                .anyMatch(line -> line.contains("refuses traffic")));
                assertHaltsAlone(changed, servers, customers, "Start this member with the code that");
                servers.start(2, SecondSeats.class);

                useWhatIsNew(servers, customers);
                assertAllAgree(servers, customers, changed);
            }
        }
    }

    @Test
    void inTheDatabase() {
        try (SeatServers servers = SeatServers.inDatabase(directory)) {
            servers.startAll(FirstSeats.class);
            try (Customers customers = new Customers(servers)) {
                goForwardAndBack(servers, customers);
                replace(servers, customers, 0, SecondSeats.class);

                // Under load it usually halts before it is ready, and then never becomes ready.
                SeatServer changed = servers.launch(1, SecondSeats.class, LOWER_LIMIT);
                assertHaltsAlone(changed, servers, customers, "Restart this instance");
                replace(servers, customers, 1, SecondSeats.class);

                useWhatIsNew(servers, customers);
                assertAllAgree(servers, customers, changed);
            }
        }
    }

    private static void goForwardAndBack(SeatServers servers, Customers customers) {
        customers.awaitMore();
        for (Class<?> release : List.of(SecondSeats.class, FirstSeats.class)) {
            for (int place = 0; place < servers.size(); place++) {
                replace(servers, customers, place, release);
                if (place == 0) {
                    assertMixedReleasesRefuseWhatIsNew(servers, customers);
                }
            }
            assertVersion(servers, 1);
        }
    }

    private static void replace(SeatServers servers, Customers customers, int place, Class<?> release) {
        servers.replace(place, release);
        customers.awaitMore();
        assertNoneDiffers(servers);
    }

    /** The instance in the first place is the only one of its release, and leads. So each release leads the other in one direction. */
    private static void assertMixedReleasesRefuseWhatIsNew(SeatServers servers, Customers customers) {
        servers.at(0).lead();
        List<String> old =
                running(servers, FirstSeats.class).stream().map(SeatServer::id).toList();
        SeatServer asked = running(servers, SecondSeats.class).get(0);
        assertRefused(asked, old, NEW_TYPE, NEW_CONSTANT, NEW_PROPERTY);
        customers.awaitMore();
        assertVersion(servers, 1);
        Instance.await(
                "a status that names " + old,
                () -> asked.status()
                        .at("/rules/heldUpBy")
                        .valueStream()
                        .map(JsonNode::asString)
                        .sorted()
                        .toList()
                        .equals(old.stream().sorted().toList()));
    }

    private static List<SeatServer> running(SeatServers servers, Class<?> release) {
        return servers.balanced().stream()
                .filter(each -> each.release().equals(release))
                .toList();
    }

    /** An election may cause other failures meanwhile, but none of the commands may ever succeed. */
    private static void assertRefused(SeatServer asked, List<String> old, String... commands) {
        Instance.await(
                "refusals that name one of " + old + " in " + asked.instance().log(), () -> {
                    List<CompletableFuture<Answer>> sent = List.of(commands).stream()
                            .map(command -> asked.post("/sales", command))
                            .toList();
                    List<Answer> answers =
                            sent.stream().map(CompletableFuture::join).toList();
                    answers.forEach(System.out::println);
                    assertThat(answers).extracting(Answer::status).isSubsetOf(503, 504);
                    return answers.stream()
                            .map(Answer::body)
                            .allMatch(text -> text.startsWith("Overloaded: ")
                                    && text.matches("(?s).*(runs another release|needs version 2).*")
                                    && old.stream().anyMatch(text::contains));
                });
    }

    private static void useWhatIsNew(SeatServers servers, Customers customers) {
        assertVersion(servers, 1);
        SeatServer asked = servers.at(0);
        Map<String, String> commands = new TreeMap<>(Map.of(
                "guest invited", NEW_TYPE, "duke 0 BOX", NEW_CONSTANT, "carl 0 STALLS wheelchair", NEW_PROPERTY));
        assertThat(asked.read("/sales")).doesNotContain("guest", "duke", "carl");
        commands.forEach((sale, command) -> Instance.await("the sale " + sale, () -> {
            Answer answer = asked.post("/sales", command).join();
            System.out.println(answer);
            assertThat(answer.status()).as(answer.body()).isIn(200, 503, 504);
            // Only an unknown outcome may have sold the seat without saying so.
            return answer.status() == 200
                    || (answer.status() == 504 && asked.read("/sales").contains(sale));
        }));
        customers.awaitMore();
        assertThat(asked.read("/sales").lines()).containsAll(commands.keySet());
        assertVersion(servers, 2);
        assertNoneDiffers(servers);
    }

    private static void assertVersion(SeatServers servers, int version) {
        for (SeatServer server : servers.balanced()) {
            server.read("/sales"); // lets it catch up
            JsonNode rules = server.status().required("rules");
            assertThat(rules.required("version").asInt()).isEqualTo(version);
            assertThat(rules.required("latestVersion").asInt())
                    .isEqualTo(server.release().equals(FirstSeats.class) ? 1 : 2);
        }
    }

    private static void assertNoneDiffers(SeatServers servers) {
        for (SeatServer server : servers.balanced()) {
            assertThat(server.alarms())
                    .as("the alarms of %s", server.instance().log())
                    .doesNotContain("APPLIER_HALTED", "OUTCOME_DIFFERS", "STATE_DIFFERS");
            assertThat(server.readiness()).isEqualTo(200);
        }
    }

    /** Stops the changed instance afterwards. */
    private static void assertHaltsAlone(SeatServer changed, SeatServers servers, Customers customers, String wayOut) {
        Instance.await(
                "the halt of " + changed.instance().log(),
                () -> changed.alarms().containsAll(List.of("OUTCOME_DIFFERS", "APPLIER_HALTED")));
        System.out.println(changed.status().required("alarms"));
        assertThat(changed.status().required("alarms").toString())
                .contains("accepted the command at index", "this member rejected it", wayOut);
        Instance.await("a failing probe of " + changed.instance().log(), () -> changed.readiness() == 503);
        assertThat(changed.get("/actuator/health/liveness").status()).isEqualTo(200);
        customers.awaitMore();
        assertNoneDiffers(servers);
        assertThat(changed.readiness()).isEqualTo(503);
        changed.instance().stop();
    }

    private static void assertAllAgree(SeatServers servers, Customers customers, SeatServer changed) {
        customers.awaitMore();
        customers.stop();
        String sales = servers.at(0).read("/sales");
        IntStream.range(1, servers.balanced().size())
                .forEach(place -> assertThat(servers.at(place).read("/sales")).isEqualTo(sales));
        customers.assertAnswersFit(sales.lines().toList());
        assertNoneDiffers(servers);

        // An alarm ends with its process, but the log keeps it.
        List<SeatServer> correct =
                servers.started().stream().filter(each -> !each.equals(changed)).toList();
        assertThat(correct)
                .flatMap(each -> each.instance().warnings())
                .noneMatch(line -> line.contains("the hash of") || line.contains("the command at index"));
        assertThat(correct)
                .filteredOn(each -> !each.instance().said(Hall.HASHED).isEmpty())
                .<Class<?>>map(SeatServer::release)
                .as("the releases that have hashed their state")
                .contains(FirstSeats.class, SecondSeats.class);
    }
}
