package io.reactorraft.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.Codec;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.spring.JsonRows;
import io.reactorraft.spring.OnEvent;
import io.reactorraft.spring.OnTimer;
import io.reactorraft.spring.boot.internal.monitoring.EndpointAccess;
import io.reactorraft.spring.boot.internal.monitoring.TablesEndpoint;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementContextAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.boot.json.JsonWriter;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.http.MediaType;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.test.web.reactive.server.WebTestClient;

/** What an operator sees of the tables, and can do to them. */
@SuppressWarnings("NullAway.Init") // the first method sets the fields
class TablesEndpointTest {
    private static final String URL = "/actuator/rafttables";
    private static final String ODD = "a,b \"]}\\\n/é😀";
    private static final String GOOD = "{\"key\":[\"t\",\"%d\"],\"value\":{\"note\":\"n\",\"amount\":1}}\n";

    @TempDir
    private static Path directory;

    private static ConfigurableApplicationContext context;
    private static WebTestClient web;
    private static Tables tables;
    private static Table<Key, Account> accounts;

    record Key(String tenant, int number) {}

    record Account(String note, BigDecimal amount) {}

    record Email(String address) {
        Email {
            address = address.toLowerCase(Locale.ROOT);
        }
    }

    record Reminder(String secret) {}

    record Reminded(String secret) {}

    static class Broken {
        @OnTimer
        void remind(Reminder reminder, Tx tx) {
            throw new IllegalStateException(reminder.secret());
        }

        @OnEvent
        void send(Reminded event) {
            throw new IllegalStateException(event.secret());
        }
    }

    static class Health extends JobsEndpointTest.WebServer {
        @Override
        protected List<String> getCandidateConfigurations(
                AnnotationMetadata application, @Nullable AnnotationAttributes none) {
            return List.of(RaftHealthAutoConfiguration.class.getName());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        RaftTablesActuatorAutoConfiguration.class,
        EndpointAutoConfiguration.class,
        WebEndpointAutoConfiguration.class,
        ManagementContextAutoConfiguration.class
    })
    @Import({JobsEndpointTest.WebServer.class, Health.class, Broken.class})
    static class Application {
        @Bean
        TableSettings settings() {
            return TableSettings.DEFAULTS.withCodecs(JsonRows.codecs()).withCodec(String.class, Codec.utf8());
        }

        @Bean
        SimpleMeterRegistry meters() {
            return new SimpleMeterRegistry();
        }
    }

    @BeforeAll
    static void start() {
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.REACTIVE)
                .registerShutdownHook(false)
                .properties(
                        "reactor-raft.standalone=true",
                        "reactor-raft.backup.directory=" + directory.resolve("files"),
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "spring.reactor.netty.shutdown-quiet-period=0",
                        "server.shutdown=immediate",
                        "spring.main.banner-mode=off",
                        "management.endpoints.web.exposure.include=rafttables",
                        "management.endpoint.rafttables.access=unrestricted")
                .run();
        web = WebTestClient.bindToServer()
                .baseUrl("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"))
                .responseTimeout(Soon.LIMIT)
                .build();
        tables = context.getBean(Tables.class);
        accounts = tables.table("accounts.v1", Key.class, Account.class);
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void emptyTheTable() throws IOException {
        Files.createDirectories(directory.resolve("files"));
        tables.admin().clear(accounts.name()).block(Soon.LIMIT);
    }

    private static Map<String, Object> post(String action, int status, Map<String, String> body) {
        return document(
                web.post()
                        .uri(URL + "/" + action)
                        .contentType(MediaType.APPLICATION_JSON)
                        .bodyValue(body)
                        .exchange(),
                status);
    }

    private static Map<String, Object> document(WebTestClient.ResponseSpec response, int status) {
        var result = response.expectBody(String.class).returnResult();
        assertThat(result.getStatus().value()).as(result.getResponseBody()).isEqualTo(status);
        return JsonParserFactory.getJsonParser().parseMap(result.getResponseBody());
    }

    private static Map<String, Object> importOf(String table, byte[] content, int status) throws IOException {
        Files.write(directory.resolve("files/my rows.jsonl"), content);
        return post("import", status, Map.of("name", table, "file", "my rows.jsonl"));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    private static <K, V> List<Row<K, V>> rowsOf(Table<K, V> table) {
        return requireNonNull(table.list().collectList().block(Soon.LIMIT));
    }

    private static void fill(int rows) {
        tables.execute(tx -> IntStream.range(0, rows)
                        .forEach(i -> tx.put(
                                accounts,
                                new Key(ODD, i),
                                new Account(ODD, new BigDecimal("0.1234567890123456789012300")))))
                .block(Soon.LIMIT);
    }

    @Test
    void byDefaultTheEndpointShowsOnlyTheStatus() {
        fill(1);
        TablesEndpoint endpoint = new TablesEndpoint(
                tables::admin, EndpointAccess.ofTables(new MockEnvironment()), new BackupProperties(null, null));

        assertThat(endpoint.status().getBody()).containsKeys("bytes", "quotaBytes", "rows", "timers", "events");
        assertThat(endpoint.rows(accounts.name(), null).getStatus()).isEqualTo(404);
        assertThat(endpoint.act("clear", accounts.name(), null, null, null, null)
                        .getStatus())
                .isEqualTo(404);
        assertThat(rowsOf(accounts)).hasSize(1);
    }

    @Test
    void rowsComeInPages() {
        fill(101);

        Map<String, Object> first = document(web.get().uri(URL + "/accounts.v1").exchange(), 200);
        assertThat((List<?>) first.get("rows")).hasSize(100);
        assertThat(first).containsEntry("next", List.of(ODD, "100"));

        String next = JsonWriter.standard().writeToString(first.get("next"));
        web.get()
                .uri(URL + "/accounts.v1?from={next}", next)
                .exchange()
                .expectBody(String.class)
                .value(last -> assertThat(last)
                        .containsOnlyOnce("0.1234567890123456789012300")
                        .doesNotContain("next"));
        assertThat(document(web.get().uri(URL + "/none").exchange(), 422))
                .containsEntry("reason", "there is no table 'none'");
    }

    @Test
    void anOperatorChangesAndRemovesARow() {
        String key = "[\"acme\", 7]";
        post("put", 200, Map.of("name", "accounts.v1", "key", key, "value", "{\"note\":\"é\",\"amount\":2.50}"));
        post("put", 422, Map.of("name", "accounts.v1", "key", key, "value", "{\"amount\":\"much\"}"));
        post("put", 422, Map.of("name", "accounts.v1", "key", key));
        post("clear", 422, Map.of("name", "accounts.v1", "key", key));
        assertThat(rowsOf(accounts))
                .containsExactly(new Row<>(new Key("acme", 7), new Account("é", new BigDecimal("2.50"))));

        post("remove", 422, Map.of("name", "accounts.v1", "key", "acme"));
        post("remove", 200, Map.of("name", "accounts.v1", "key", key));
        post("remove", 404, Map.of("name", "accounts.v1", "key", key));
        post("truncate", 404, Map.of("name", "accounts.v1"));
    }

    @Test
    @Tag("slow")
    void anExportImportsAgainAlsoAfterAnEditorHasSavedIt() throws IOException {
        fill(1_001);
        Table<String, String> texts = tables.table("texts", String.class, String.class);
        tables.execute(tx ->
                        List.of("no JSON", "", "{\n}", " 1", "[1]", "1,2").forEach(text -> tx.put(texts, text, text)))
                .block(Soon.LIMIT);

        for (Table<?, ?> table : List.of(accounts, texts)) {
            List<?> before = rowsOf(table);
            String file = String.valueOf(
                    post("export", 200, Map.of("name", table.name())).get("file"));
            assertThat(post("clear", 200, Map.of("name", table.name()))).containsEntry("rows", before.size());
            assertThat(post("import", 200, Map.of("name", table.name(), "file", file)))
                    .containsEntry("rows", before.size());
            assertThat(rowsOf(table)).isEqualTo(before);

            post("clear", 200, Map.of("name", table.name()));
            String saved = "\uFEFF" + String.join("\r\n \r\n", Files.readAllLines(Path.of(file)));
            importOf(table.name(), utf8(saved), 200);
            assertThat(rowsOf(table)).isEqualTo(before);
        }
    }

    @Test
    void halfASurrogatePairAndABracketComeBackFromAnExport() {
        Table<String, String[]> tags = tables.table("tags", String.class, String[].class);
        List<String> texts = List.of("[draft]", "cake \uD83C", "\uDF82 cake", "😀");
        tables.execute(tx -> texts.forEach(text -> tx.put(tags, text, new String[] {text})))
                .block(Soon.LIMIT);

        String file = String.valueOf(post("export", 200, Map.of("name", "tags")).get("file"));
        post("clear", 200, Map.of("name", "tags"));
        post("import", 200, Map.of("name", "tags", "file", file));

        assertThat(rowsOf(tags))
                .allSatisfy(row -> assertThat(row.value()).containsExactly(row.key()))
                .extracting(Row::key)
                .containsExactlyInAnyOrderElementsOf(texts);
        assertThat(post("remove", 422, Map.of("name", "tags", "key", "[draft]")).get("reason"))
                .asString()
                .endsWith("write [\"[draft]\"]");
        post("remove", 200, Map.of("name", "tags", "key", "[\"[draft]\"]"));
        post("remove", 200, Map.of("name", "tags", "key", "[\"cake \\uD83C\"]"));
        post("put", 422, Map.of("name", "tags", "key", "[\"cake \\uD83C\"]", "value", "{}"));
    }

    @Test
    void aPageCanBeImported() throws IOException {
        fill(101);
        List<?> before = rowsOf(accounts).subList(0, 100);
        byte[] page = web.get()
                .uri(URL + "/accounts.v1")
                .exchange()
                .expectBody()
                .returnResult()
                .getResponseBody();
        post("clear", 200, Map.of("name", "accounts.v1"));

        assertThat(importOf("accounts.v1", requireNonNull(page), 200)).containsEntry("rows", 100);
        assertThat(rowsOf(accounts)).isEqualTo(before);
    }

    static Stream<Arguments> spellings() {
        String uuid = "123e4567-e89b-12d3-a456-426614174000";
        return Stream.of(
                Arguments.of(Long.class, "7", "07"),
                Arguments.of(UUID.class, uuid, uuid.toUpperCase(Locale.ROOT)),
                Arguments.of(Instant.class, "2027-01-08T12:00:00Z", "2027-01-08T13:00:00+01:00"),
                Arguments.of(Email.class, "ann@example.com", "Ann@example.com"));
    }

    @ParameterizedTest(name = "{2}")
    @MethodSource("spellings")
    void aKeyThatIsRepeatedInAnotherSpellingIsRefused(Class<?> keyType, String first, String second)
            throws IOException {
        Table<?, Integer> table = tables.table("by-" + keyType.getSimpleName(), keyType, Integer.class);
        String lines = "{\"key\":[\"%s\"],\"value\":1}\n{\"key\":[\"%s\"],\"value\":2}".formatted(first, second);

        assertThat(importOf(table.name(), utf8(lines), 422).get("reason"))
                .asString()
                .contains("at line 2", second, "in line 1 already");
        assertThat(rowsOf(table)).extracting(Row::value).containsExactly(1);
    }

    static Stream<Arguments> badLines() {
        return Stream.of(
                Arguments.of("{\"key\":[\"t\",\"0\"],\"value\":{\"note\":", "a bracket or a quote is missing"),
                Arguments.of("{\"key\":[\"t\",\"0\"],\"value\":{},\"more\":1}", "unknown field 'more'"),
                Arguments.of("{\"key\":[\"t\",\"0\"],\"value\":{\"amount\":\"much\"}}", "does not fit"),
                Arguments.of("{\"key\":[\"t\",\"0\"],\"value\":{\"amuont\":1}}", "amuont"),
                Arguments.of("{\"key\":[\"t\",null],\"value\":{}}", "a component of a key"),
                Arguments.of("{\"key\":[\"t\"],\"value\":{}}", "has the components"),
                Arguments.of("{\"key\":[\"t\",2],\"value\":{}}", "the key [\"t\",\"2\"] is in line 2 already"),
                Arguments.of(GOOD.formatted(0).replace("\"n\"", "\"" + "x".repeat(300_000) + "\""), "bytes"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("badLines")
    void anImportSaysWhereItStoppedAndHowManyRowsAreIn(String line, String reason) throws IOException {
        String good = IntStream.range(1, 6).mapToObj(GOOD::formatted).collect(Collectors.joining());

        Map<String, Object> answer = importOf("accounts.v1", utf8(good + "\n" + line + "\n" + GOOD.formatted(9)), 422);

        assertThat(answer).containsEntry("line", 7).containsEntry("rows", 5);
        assertThat(answer.get("reason")).asString().contains("line 7", reason);
        assertThat(rowsOf(accounts)).hasSize(5);
    }

    @Test
    @Tag("slow")
    void largeRowsAreImportedInSeveralTransactions() throws IOException {
        String large = GOOD.replace("\"n\"", "\"" + "x".repeat(200_000) + "\"");
        String lines = IntStream.range(0, 10).mapToObj(large::formatted).collect(Collectors.joining());

        assertThat(importOf("accounts.v1", utf8(lines), 200)).containsEntry("rows", 10);
    }

    @Test
    void filesStayInTheirDirectoryAndAnotherEncodingIsNamed() throws IOException {
        Path outside = Files.writeString(directory.resolve("outside.jsonl"), GOOD.formatted(1));
        post("import", 422, Map.of("name", "accounts.v1", "file", "../outside.jsonl"));
        post("import", 422, Map.of("name", "accounts.v1", "file", outside.toString()));
        post("export", 422, Map.of("name", "../none"));

        assertThat(directory.resolve("files")).isDirectoryNotContaining("glob:**.partial");
        assertThat(importOf("accounts.v1", GOOD.formatted(1).getBytes(UTF_16), 422)
                        .get("reason"))
                .asString()
                .contains("not UTF-8");
        assertThat(rowsOf(accounts)).isEmpty();
    }

    @Test
    void failuresRaiseAlarmsAndMetersUntilAnOperatorDropsThem() throws Exception {
        fill(3);
        tables.once("ada", "request", new Reminder("r"), Void.class, tx -> {
                    tx.after(Duration.ZERO, "remind/1", new Reminder("secret"));
                    tx.emit(new Reminded("secret"));
                    return null;
                })
                .block(Soon.LIMIT);
        Soon.until("two alarms", () -> alarms().size() == 2);

        assertThat(RaftHealth.of(context).status()).isEqualTo("UP");
        assertThat(alarms().toString()).contains("Reminder", "Reminded").doesNotContain("secret", "remind/1");
        MeterRegistry meters = context.getBean(MeterRegistry.class);
        Soon.until(
                "the table's meter",
                () -> meters.find("raft.tables.rows")
                                .tag("table", "accounts.v1")
                                .gauge()
                        != null);
        assertThat(meters.get("raft.tables.rows")
                        .tag("table", "accounts.v1")
                        .gauge()
                        .value())
                .isEqualTo(3);
        assertThat(meters.get("raft.tables.idempotency.keys").gauge().value()).isOne();
        assertThat(meters.get("raft.tables.backlog.failing").gauges())
                .hasSize(2)
                .allMatch(gauge -> gauge.value() == 1);
        assertThat(Files.readString(Path.of("../../docs/operating/metrics.md")))
                .contains(meters.getMeters().stream()
                        .map(meter -> "`" + meter.getId().getName() + "`")
                        .toList());
        web.get()
                .uri(URL)
                .exchange()
                .expectBody()
                .jsonPath("$.timers.troubles[0].id")
                .isEqualTo("remind/1")
                .jsonPath("$.events.troubles[0].error")
                .isEqualTo("java.lang.IllegalStateException: secret");

        String event = requireNonNull(tables.admin().status().block(Soon.LIMIT))
                .events()
                .troubles()
                .getFirst()
                .id();
        post("drop-timer", 200, Map.of("name", "remind/1"));
        post("drop-timer", 404, Map.of("name", "remind/1"));
        post("drop-event", 200, Map.of("name", event));
        Soon.until("no alarm", () -> alarms().isEmpty());
    }

    private static List<?> alarms() {
        return (List<?>) RaftHealth.of(context).details().getOrDefault("alarms", List.of());
    }
}
