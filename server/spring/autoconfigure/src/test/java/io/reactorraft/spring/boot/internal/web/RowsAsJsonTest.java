package io.reactorraft.spring.boot.internal.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.reactorraft.Codec;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.spring.Jackson3Codecs;
import io.reactorraft.spring.JsonRows;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.web.RaftEvents;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.http.codec.json.JacksonJsonEncoder;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** A browser gets each row with its subtype, and each key exactly. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RowsAsJsonTest {
    private static final long LARGE = (1L << 53) + 1;
    private static final String SHIPPED = "{\"state\":\"Shipped\",\"weight\":" + LARGE + "}";

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "state")
    sealed interface Order {}

    record Shipped(long weight) implements Order {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    record NoRow(int size) {}

    record Key(long shop, long order) {}

    @RestController
    static class Shop {
        private final Table<Long, Order> orders;

        Shop(Tables tables) {
            orders = tables.table("orders", Long.class, Order.class);
        }

        @GetMapping("/rows")
        Flux<Row<Long, Order>> rows() {
            return orders.list();
        }

        @GetMapping("/list")
        Mono<List<Row<Long, Order>>> list() {
            return orders.list().collectList();
        }

        @GetMapping("/row")
        Mono<Row<Long, Order>> row() {
            return orders.list().next();
        }

        @GetMapping("/changes")
        Flux<TableChange<Long, Order>> changes() {
            return orders.changes().take(2);
        }

        @GetMapping("/live")
        Flux<ServerSentEvent<TableChange<Long, Order>>> live() {
            return RaftEvents.sse(changes());
        }

        @GetMapping("/watch")
        Flux<Optional<Order>> watch() {
            return orders.watch(LARGE).take(1);
        }

        @GetMapping("/watch/live")
        Flux<ServerSentEvent<Optional<Order>>> watchLive() {
            return RaftEvents.sse(watch());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        JacksonAutoConfiguration.class
    })
    @Import(Shop.class)
    static class Application {}

    private final ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
            .web(WebApplicationType.NONE)
            .registerShutdownHook(false)
            .properties("reactor-raft.standalone=true", "spring.main.banner-mode=off")
            .run();
    private final JsonMapper jackson3 = context.getBean(JsonMapper.class);
    private final ObjectMapper jackson2 =
            new ObjectMapper().registerModules(new Jdk8Module(), context.getBean(SimpleModule.class));

    @AfterAll
    void stop() {
        context.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/rows", "/list", "/row", "/changes", "/live", "/watch", "/watch/live"})
    void aResponseHasTheSubtypeAndTheExactKey(String path) {
        Shop shop = context.getBean(Shop.class);
        shop.orders.put(LARGE, new Shipped(LARGE)).block(Soon.LIMIT);

        String body = WebTestClient.bindToController(shop)
                .httpMessageCodecs(
                        codecs -> codecs.defaultCodecs().jacksonJsonEncoder(new JacksonJsonEncoder(jackson3)))
                .configureClient()
                .responseTimeout(Soon.LIMIT)
                .build()
                .get()
                .uri(path)
                .accept(path.endsWith("live") ? MediaType.TEXT_EVENT_STREAM : MediaType.APPLICATION_JSON)
                .exchange()
                .expectBody(String.class)
                .returnResult()
                .getResponseBody();

        assertThat(body)
                .contains(path.startsWith("/watch") ? SHIPPED : "\"key\":\"" + LARGE + "\",\"value\":" + SHIPPED);
    }

    private void assertWritten(Object value, String json) throws Exception {
        assertThat(jackson3.writeValueAsString(value)).as("Jackson 3").isEqualTo(json);
        assertThat(jackson2.writeValueAsString(value)).as("Jackson 2").isEqualTo(json);
    }

    @Test
    void eitherJacksonNamesTheSubtypeOfARowButOfNoOtherValue() throws Exception {
        Order order = new Shipped(LARGE);

        assertWritten(List.of(new Row<>(1, order)), "[{\"key\":1,\"value\":" + SHIPPED + "}]");
        assertWritten(
                new TableChange<>(TableChange.Kind.PUT, "a", order, null),
                "{\"kind\":\"PUT\",\"key\":\"a\",\"value\":" + SHIPPED + ",\"id\":null}");
        assertWritten(
                new TableChange<>(TableChange.Kind.SYNCED, null, null, "7"),
                "{\"kind\":\"SYNCED\",\"key\":null,\"value\":null,\"id\":\"7\"}");
        assertWritten(Optional.of(order), SHIPPED);
        assertWritten(Optional.empty(), "null");
        assertWritten(Optional.of(new NoRow(1)), "{\"size\":1}");
        assertWritten(Map.of("a", Optional.of(1)), "{\"a\":1}");
    }

    @Test
    void onlyAKeyThatJavaScriptWouldRoundBecomesAString() throws Exception {
        assertWritten(new Row<>(LARGE - 2, 0), "{\"key\":9007199254740991,\"value\":0}");
        assertWritten(new Row<>(LARGE - 1, 0), "{\"key\":\"9007199254740992\",\"value\":0}");
        assertWritten(new Row<>(Long.MIN_VALUE, 0), "{\"key\":\"-9223372036854775808\",\"value\":0}");
        assertWritten(
                new Row<>(new Key(7, LARGE), 0), "{\"key\":{\"shop\":7,\"order\":\"9007199254740993\"},\"value\":0}");
    }

    @Test
    void aJavaClientReadsALargeKeyBack() {
        Row<Key, String> row = new Row<>(new Key(7, LARGE), "a");

        assertThat(new JsonMapper()
                        .readValue(jackson3.writeValueAsString(row), new TypeReference<Row<Key, String>>() {}))
                .isEqualTo(row);
    }

    record Page(List<Row<Long, String>> rows) {}

    @Test
    @SuppressWarnings("unchecked")
    void theApplicationsMapperStillStoresRowsAsBefore() {
        Codec<Page> now =
                (Codec<Page>) JsonRows.codecs(new Jackson3Codecs(jackson3)).apply(Page.class);
        Codec<Page> before = (Codec<Page>)
                JsonRows.codecs(new Jackson3Codecs(new JsonMapper())).apply(Page.class);
        Page page = new Page(List.of(new Row<>(LARGE, "a")));

        assertThat(before.decode(now.encode(page))).isEqualTo(page);
        assertThat(now.decode(before.encode(page))).isEqualTo(page);
        assertThat(((RowCodec<Page>) now).shape()).isEqualTo(((RowCodec<Page>) before).shape());
    }
}
