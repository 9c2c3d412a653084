package io.reactorraft.sql;

import io.r2dbc.spi.ConnectionFactory;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** A {@link SqlGroupStore} over R2DBC. */
public final class R2dbcGroupStore extends Table implements SqlGroupStore {

    private final @Nullable String host;

    /** Does not connect yet. The factory must lead to the primary server, and must stay open until the store is closed. */
    public R2dbcGroupStore(ConnectionFactory connectionFactory) {
        this(connectionFactory, null);
    }

    /** Also takes the answer of {@link #host()}, because a connection factory does not tell its URL. */
    public R2dbcGroupStore(ConnectionFactory connectionFactory, @Nullable String host) {
        super(threads -> R2dbcLink.connector(connectionFactory, threads));
        this.host = host;
    }

    @Override
    public Mono<String> host() {
        return Mono.justOrEmpty(host);
    }
}
