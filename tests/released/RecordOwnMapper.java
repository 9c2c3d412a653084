package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.spring.RecordedShop.Money;
import io.reactorraft.spring.RecordedShop.Order;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The part of {@code record-json} that runs a state machine and a table with an application's own Jackson 2 mapper, on the classes of
 * release 0.8. Orders are in the snapshot, and in the log behind the snapshot.
 *
 * <p>The arguments are the data directory, and the file for the text of the last state and the rows.
 */
final class RecordOwnMapper {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    public static void main(String[] args) throws IOException {
        JsonCodecs json = new Jackson2Codecs(mapper());
        RecordedShop machine = new RecordedShop(json);
        RaftNode<Order, Integer> node = RaftNode.builder("n1", machine)
                .clusterId("released")
                .members("n1=127.0.0.1:19710")
                .dataDir(Path.of(args[0]))
                .part("coordination", Coordination.state())
                .build();
        Tables tables = Coordination.of(node).tables(TableSettings.DEFAULTS.withCodecs(JsonRows.codecs(json)));
        Table<String, Order> orders = tables.table("orders", String.class, Order.class);
        node.start().then(node.ready()).then(tables.verify()).block(PATIENCE);
        for (String half : List.of("early", "late")) {
            for (Order order : RecordedShop.orders(half)) {
                node.propose(order).block(PATIENCE);
                tables.execute(tx -> tx.put(orders, order.orderId(), order)).block(PATIENCE);
            }
            if (half.equals("early")) {
                node.snapshot().block(PATIENCE);
            }
        }
        Order full = RecordedShop.orders("any").getFirst(), bare = RecordedShop.orders("any").getLast();
        List<Object> lines = List.of(
                machine.state(),
                orders.list().collectList().block(PATIENCE),
                text(json, full),
                text(json, bare));
        Files.write(Path.of(args[1]), lines.stream().map(Object::toString).toList());
        Runtime.getRuntime().halt(0); // an orderly stop might take a snapshot, and leave no log to replay
    }

    private static String text(JsonCodecs json, Order order) {
        return StandardCharsets.UTF_8.decode(json.of(Order.class).encode(order)).toString();
    }

    /** {@code ReleasedJsonTest} has its port to Jackson 3. */
    private static ObjectMapper mapper() {
        return JsonMapper.builder()
                .findAndAddModules()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .enable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .serializationInclusion(JsonInclude.Include.NON_NULL)
                .addModule(new SimpleModule()
                        .addSerializer(Money.class, ToStringSerializer.instance)
                        .addDeserializer(Money.class, new JsonDeserializer<>() {
                            @Override
                            public Money deserialize(JsonParser json, DeserializationContext context) throws IOException {
                                return Money.parse(json.getText());
                            }
                        }))
                .build();
    }
}
