package io.reactorraft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.harness.ZippedFolder;
import io.reactorraft.spring.RecordedShop.Money;
import io.reactorraft.spring.RecordedShop.Order;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** The JSON that releases 0.7 and 0.8 wrote with either Jackson opens whole. {@code tests/released/record-json} wrote the files. */
class ReleasedJsonTest {
    private static final Path RECORDS = Path.of("../../../tests/released");
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"f709ec6e/jackson-2", "f709ec6e/jackson-3", "08333870/jackson-2", "08333870/jackson-3"})
    void theDefaultCodecsReadTheWholeState(String recording) throws IOException {
        RecordedWarehouse machine = new RecordedWarehouse();
        RaftNode<?, ?> node = nodeOn(recording, machine).build();
        try {
            assertThat(node.start()
                            .then(node.ready())
                            .then(node.read(machine::state))
                            .block(SOON))
                    .hasToString(lines(recording).getFirst());
        } finally {
            node.stop().block(SOON);
        }
    }

    /** Release 0.8 had PCollections 5. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"08333870/jackson-2-values", "08333870/jackson-3-values"})
    void bytesShapesAndHashesAreThoseOfTheRelease(String recording) throws IOException {
        assertThat(RecordedValues.of(new Jackson3Codecs()).lines()).containsExactlyElementsOf(lines(recording));
    }

    /** The numbers are places in {@link RecordedBeans#VALUES}. Jackson 2 could not write the second value. */
    @ParameterizedTest
    @CsvSource({"2, 0", "2, 2", "2, 3", "3, 0", "3, 1", "3, 2", "3, 3"})
    void aBeanComesBackWhicheverConstructorItsJacksonChose(int jackson, int place) throws IOException {
        Object value = RecordedBeans.VALUES.get(place);

        assertThat(decode(value.getClass(), beans(jackson).get(place)))
                .usingRecursiveComparison()
                .isEqualTo(value);
    }

    /** Release 0.8 reads these bytes with either Jackson, but for the value that Jackson 2 never could. */
    @Test
    void beansAreWrittenAsTheReleaseWroteThemWithJackson3() throws IOException {
        assertThat(RecordedBeans.of(new Jackson3Codecs()).lines())
                .containsExactlyElementsOf(Stream.concat(beans(3).stream().limit(4), Stream.of("refused"))
                        .toList());
    }

    public static final class GrownPrice {
        public String id = "";
        public long amount;
        public String currency = "EUR";

        public GrownPrice() {}

        public GrownPrice(String id, long amount) {
            this.id = id;
            this.amount = amount * 100;
        }
    }

    @Test
    void aBeanComesBackAfterItsClassGainedAProperty() throws IOException {
        assertThat(decode(GrownPrice.class, beans(2).getFirst()).amount).isEqualTo(500);
    }

    public static final class AnnotatedArea {
        public int width;
        public int height;
        int size;

        public AnnotatedArea() {}

        @JsonCreator
        public AnnotatedArea(int width, int height) {
            this.width = width;
            this.height = height;
            this.size = width * height;
        }
    }

    public static final class AnnotatedPlainArea {
        public int width;
        public int height;
        int size;

        @JsonCreator
        public AnnotatedPlainArea() {}

        public AnnotatedPlainArea(int width, int height) {
            this.width = width;
            this.height = height;
            this.size = width * height;
        }
    }

    @Test
    void jsonThatFitsBothConstructorsIsRefusedUntilTheClassNamesOne() throws IOException {
        String area = beans(3).getLast();

        assertThatThrownBy(() -> decode(RecordedBeans.Area.class, area))
                .hasMessageContainingAll("Area.size", "@JsonCreator");
        assertThat(decode(AnnotatedArea.class, area).size).isEqualTo(6);
        assertThat(decode(AnnotatedPlainArea.class, area).size).isZero();
    }

    private static List<String> beans(int jackson) throws IOException {
        return lines("08333870/jackson-" + jackson + "-beans");
    }

    private static <T> T decode(Class<T> type, String line) {
        return new Jackson3Codecs().of(type).decode(UTF_8.encode(line.replace("\\n", "\n")));
    }

    /** The mapper of {@code tests/released/RecordOwnMapper.java}, ported as the manual says. */
    private static JsonCodecs ported() {
        return new Jackson3Codecs(JsonMapper.builderWithJackson2Defaults()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                .changeDefaultPropertyInclusion(all -> all.withValueInclusion(JsonInclude.Include.NON_NULL))
                .addModule(new SimpleModule()
                        .addSerializer(Money.class, ToStringSerializer.instance)
                        .addDeserializer(Money.class, new ValueDeserializer<>() {
                            @Override
                            public Money deserialize(JsonParser json, DeserializationContext context) {
                                return Money.parse(json.getString());
                            }
                        }))
                .build());
    }

    @Tag("slow")
    @Test
    void aPortedMapperReadsTheStateAndTheRowsOfAJackson2Mapper() throws IOException {
        JsonCodecs json = ported();
        RecordedShop machine = new RecordedShop(json);
        RaftNode<?, ?> node = nodeOn("08333870/own-mapper", machine)
                .part("coordination", Coordination.state())
                .build();
        Tables tables = Coordination.of(node).tables(TableSettings.DEFAULTS.withCodecs(JsonRows.codecs(json)));
        Table<String, Order> orders = tables.table("orders", String.class, Order.class);
        List<String> recorded = lines("08333870/own-mapper");
        try {
            node.start().then(node.ready()).then(tables.verify()).block(SOON);

            assertThat(node.read(machine::state).block(SOON)).hasToString(recorded.get(0));
            assertThat(orders.list().collectList().block(SOON)).hasToString(recorded.get(1));
        } finally {
            node.stop().block(SOON);
        }
    }

    /** Members that still run the Jackson 2 mapper must read it. */
    @Test
    void aPortedMapperWritesTheSameJson() throws IOException {
        assertThat(RecordedShop.orders("any"))
                .map(order ->
                        UTF_8.decode(ported().of(Order.class).encode(order)).toString())
                .isEqualTo(lines("08333870/own-mapper").subList(2, 4));
    }

    @Tag("slow")
    @Test
    void aMapperThatLacksTheModuleIsRefused() throws IOException {
        JsonMapper halfPorted = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        RaftNode<?, ?> node = nodeOn("08333870/own-mapper", new RecordedShop(new Jackson3Codecs(halfPorted)))
                .part("coordination", Coordination.state())
                .build();
        try {
            assertThatThrownBy(() -> node.start().block(SOON)).hasStackTraceContaining("total_price");
        } finally {
            node.stop().block(SOON);
        }
    }

    private static List<String> lines(String recording) throws IOException {
        return Files.readAllLines(RECORDS.resolve(recording + ".txt"));
    }

    private <C, R> RaftNodeBuilder<C, R> nodeOn(String recording, StateMachine<C, R> machine) throws IOException {
        ZippedFolder.extract(RECORDS.resolve(recording + ".zip"), directory);
        return RaftNode.builder("n1", machine)
                .clusterId("released")
                .members("n1=127.0.0.1:19710")
                .listen("127.0.0.1:" + FreePorts.one())
                .dataDir(directory);
    }
}
