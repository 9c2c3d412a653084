package shop;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.spring.JsonCodecs;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A state machine whose commands are JSON, with the values that Jackson's defaults would write differently. */
@Component
@ConditionalOnProperty("shop.instances")
final class Orders implements StateMachine<Orders.Order, Long> {
    private final Codec<Order> codec;
    private final Map<String, Order> byId = new TreeMap<>();

    record Order(String id, Shelf shelf, Instant at, Date due) {}

    public static class Shelf {
        private int xPlace;

        public int getXPlace() {
            return xPlace;
        }

        public void setXPlace(int xPlace) {
            this.xPlace = xPlace;
        }
    }

    Orders(JsonCodecs json) {
        this.codec = json.of(Order.class);
    }

    static Order sample(String id) {
        Shelf shelf = new Shelf();
        shelf.setXPlace(4);
        return new Order(id, shelf, Instant.ofEpochSecond(1), new Date(2_000));
    }

    long places() {
        return byId.values().stream()
                .mapToLong(order -> order.shelf().getXPlace())
                .sum();
    }

    @Override
    public Codec<Order> commandCodec() {
        return codec;
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public Long apply(Committed<Order> entry) {
        byId.put(entry.command().id(), entry.command());
        return places();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.fromIterable(List.copyOf(byId.values())).map(codec::encode);
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.doFirst(byId::clear)
                .map(codec::decode)
                .doOnNext(order -> byId.put(order.id(), order))
                .then();
    }
}
