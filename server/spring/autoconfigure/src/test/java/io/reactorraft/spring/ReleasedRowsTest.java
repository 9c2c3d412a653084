package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.harness.ZippedFolder;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import reactor.core.publisher.Mono;

/**
 * The rows, timers, undelivered events and the idempotency key that an application of release 0.8 left in a crash open whole. It used
 * Jackson 2 on Spring Boot 3.5, and Jackson 3 on Spring Boot 4.2. {@code Stored.java} beside the files is that application, and has the types
 * below.
 */
@Tag("slow")
class ReleasedRowsTest {
    private static final Path RECORD = Path.of("../../../tests/released/08333870/tables");
    private static final int ROWS = 8;

    /** The key has the longest window, of 365 days. After that, the request may run again. */
    private static final Instant KEY_EXPIRES = Instant.parse("2028-01-09T00:00:00Z");

    enum Tier {
        FREE,
        PAID
    }

    record Place(String show, Tier tier, long number, Instant at, LocalDate day, UUID id) {}

    record Lot(
            String title,
            BigDecimal price,
            ZonedDateTime ends,
            Duration open,
            Optional<UUID> buyer,
            Set<Tier> tiers,
            Map<Long, String> bids) {}

    record Close(int lot, Instant planned) {}

    record Sold(int lot, BigDecimal price) {}

    record Buy(int lot, String buyer) {}

    @ImportAutoConfiguration({RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class})
    static class Auction {
        final Set<String> timers = new ConcurrentSkipListSet<>();
        final List<Sold> events = new CopyOnWriteArrayList<>();
        final Tables tables;
        final Table<Place, Lot> lots;
        final Table<UUID, Long> counts;

        Auction(Tables tables) {
            this.tables = tables;
            this.lots = tables.table("lots", Place.class, Lot.class);
            this.counts = tables.table("counts", UUID.class, Long.class);
        }

        @OnTimer
        void close(Close due, Tx tx) {
            timers.add(due.toString());
        }

        @OnEvent
        void sold(Sold event) {
            events.add(event);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk-jackson-2", "disk-jackson-3"})
    void aDataDirectoryOpensWhole(String recording, @TempDir Path directory) throws Exception {
        ZippedFolder.extract(RECORD.resolve(recording + ".zip"), directory);

        assertOpensWhole(new SpringApplicationBuilder(Auction.class)
                .properties(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:25021",
                        "reactor-raft.data-dir=" + directory));
    }

    @ParameterizedTest
    @ValueSource(strings = {"database-jackson-2", "database-jackson-3"})
    void aDatabaseOpensWhole(String recording) throws Exception {
        String url = "jdbc:h2:mem:" + recording + ";DB_CLOSE_DELAY=-1";
        DataSource database = new DriverManagerDataSource(url, "sa", "");
        new JdbcTemplate(database)
                .update("RUNSCRIPT FROM ?", RECORD.resolve(recording + ".sql").toString());

        assertOpensWhole(new SpringApplicationBuilder(Auction.class)
                .initializers(context -> context.getBeanFactory().registerSingleton("dataSource", database))
                .properties("reactor-raft.discovery.database=true", "spring.datasource.url=" + url));
    }

    private static void assertOpensWhole(SpringApplicationBuilder application) throws Exception {
        try (ConfigurableApplicationContext context = application
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.application.name=kept",
                        "spring.main.banner-mode=off",
                        "reactor-raft.listen=127.0.0.1:" + FreePorts.one(),
                        "reactor-raft.tables.idempotency-window=365d")
                .run()) {
            context.getBean(RaftNode.class).ready().block(Soon.LIMIT);

            assertThat("found " + found(context.getBean(Auction.class)))
                    .isEqualTo(Files.readString(RECORD.resolve("expected.txt")).strip());
        }
    }

    private static List<Object> found(Auction auction) throws Exception {
        String again = Instant.now().isBefore(KEY_EXPIRES) ? "ran again" : "first answer";
        Object receipt = await(auction.tables.once("ada", "key-1", new Buy(1, "Ada"), String.class, _ -> again));
        Soon.until(
                "all timers and events have run", () -> auction.timers.size() >= ROWS && auction.events.size() >= ROWS);
        List<Object> found = new ArrayList<>(List.of(
                receipt,
                await(auction.lots.list().count()),
                await(auction.counts.list().count()),
                auction.events,
                auction.timers));
        for (int i = 0; i < ROWS; i++) {
            UUID id = new UUID(0x2400_0000_0000_0001L * i, -i);
            Place place = new Place(
                    "Grüße/" + i % 2,
                    Tier.values()[i % 2],
                    i - 4L,
                    Instant.ofEpochSecond(1_800_000_000L + i, i),
                    LocalDate.of(2027, 1, 1 + i),
                    id);
            String farTimer = "far/" + i;
            found.add(List.of(
                    await(auction.lots.get(place)),
                    await(auction.counts.get(id)),
                    await(auction.tables.transact(tx -> tx.cancel(farTimer)))));
        }
        return found;
    }

    private static Object await(Mono<?> result) {
        return result.blockOptional(Soon.LIMIT).orElseThrow();
    }
}
