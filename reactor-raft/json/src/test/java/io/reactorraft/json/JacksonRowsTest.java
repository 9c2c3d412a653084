package io.reactorraft.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.testkit.TestRaft;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Tables with JSON rows, on a class path without Spring. */
class JacksonRowsTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    record Flag(String fullName, int percent) {}

    record Renamed(String fullName, int rollout) {}

    record Migrated(String fullName, double share) {
        @JsonMigration
        static void migrate(Map<String, Object> json) {
            if (json.remove("percent") instanceof Number percent) {
                json.put("share", percent.doubleValue() / 100);
            }
        }
    }

    /** The tables of one release of the program, as the manual creates them. */
    private static Tables release(RaftNode<?, ?> node) {
        return Coordination.of(node).tables(TableSettings.DEFAULTS.withCodecs(JacksonRows.codecs()));
    }

    @Test
    void aReleaseThatWouldLoseDataIsRefusedUntilItHasAMigration() {
        try (TestRaft raft = new TestRaft().part("coordination", Coordination::state)) {
            RaftNode<Void, Void> node = raft.node();
            Tables first = release(node);
            Table<String, Flag> flags = first.table("flags", String.class, Flag.class);
            StepVerifier.create(node.start()
                            .then(first.verify())
                            .then(first.execute(tx -> tx.put(flags, "beta", new Flag("Beta", 25))))
                            .then(flags.get("beta")))
                    .expectNext(new Flag("Beta", 25))
                    .expectComplete()
                    .verify(SOON);

            Tables unfit = release(node);
            unfit.table("flags", String.class, Renamed.class);
            StepVerifier.create(unfit.verify())
                    .expectErrorSatisfies(refusal -> assertThat(refusal)
                            .isInstanceOf(ShapeException.class)
                            .hasMessageContainingAll("percent", "@JsonMigration"))
                    .verify(SOON);

            StepVerifier.create(release(node)
                            .table("flags", String.class, Migrated.class)
                            .get("beta"))
                    .expectNext(new Migrated("Beta", 0.25))
                    .expectComplete()
                    .verify(SOON);
        }
    }

    /** The starter's {@code RecordedValues} has the same record. */
    record Plain(
            String name,
            BigDecimal price,
            Instant at,
            Date date,
            Optional<String> note,
            Set<DayOfWeek> days,
            @NotStored String cache) {}

    @Test
    @SuppressWarnings("unchecked") // the codec is made for that class
    void rowsAndShapesAreThoseOfTheStarter() throws IOException {
        RowCodec<Plain> codec = (RowCodec<Plain>) JacksonRows.codecs().apply(Plain.class);
        Instant at = Instant.parse("2026-01-02T03:04:05.123Z");
        Plain row = new Plain(
                "é €", new BigDecimal("19.90"), at, Date.from(at), Optional.of("n"), Set.of(DayOfWeek.MONDAY), "c");

        assertThat(Files.readAllLines(Path.of("../../tests/released/08333870/jackson-3-values.txt")))
                .contains(
                        "Plain row " + UTF_8.decode(codec.encode(row)),
                        "Plain shape " + codec.shape().replace("\n", "\\n"));
    }

    @Test
    @SuppressWarnings("unchecked") // the codec is made for that class
    void aMapperOfTheProgramDecidesTheJson() {
        JsonMapper mapper = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        Codec<Flag> codec = (Codec<Flag>) JacksonRows.codecs(mapper).apply(Flag.class);

        assertThat(codec.encode(new Flag("Beta", 25)))
                .isEqualTo(UTF_8.encode("{\"full_name\":\"Beta\",\"percent\":25}"));
    }
}
