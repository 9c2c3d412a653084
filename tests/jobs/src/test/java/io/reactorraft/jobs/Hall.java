package io.reactorraft.jobs;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.spring.JsonCodecs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * What both releases of the seat application share. Each sale takes the next seat, so a command that is applied twice takes two seats. The
 * result of a command is the number of its seat.
 */
abstract class Hall<C> implements StateMachine<C, Long>, HashedState {
    /** The property with the most seats that a customer may buy. */
    static final String LIMIT = "limit";

    static final int USUAL_LIMIT = 4;

    /** A line of the log, with the version. */
    static final String HASHED = "hashed under version ";

    private final Codec<C> commands;
    private final List<String> sales = new ArrayList<>();

    Hall(JsonCodecs json, Class<C> type) {
        this.commands = json.strict(type);
    }

    long sell(String customer, String details, int limit) {
        if (sales.stream().filter(sale -> sale.startsWith(customer + " ")).count() >= limit) {
            throw new RaftException.Rejected(customer + " has " + limit + " seats already");
        }
        sales.add(customer + " " + details);
        return sales.size() - 1L;
    }

    /** One line for each seat. */
    String sales() {
        return String.join("\n", sales);
    }

    @Override
    public long stateHash(int version) {
        System.out.println(HASHED + version);
        return sales.hashCode();
    }

    @Override
    public Codec<C> commandCodec() {
        return commands;
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.just(Codec.utf8().encode("sales\n" + sales()));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.map(Codec.utf8()::decode)
                .doOnNext(text -> {
                    sales.clear();
                    text.lines().skip(1).forEach(sales::add);
                })
                .then();
    }
}
