package io.reactorraft.sql;

import io.r2dbc.spi.ConnectionFactory;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** A {@link SqlGroupStore} over R2DBC. */
public final class R2dbcGroupStore extends Table implements SqlGroupStore {

    private final @Nullable String host;

    /**
     * Creates a store that connects on first use. The factory must point to the primary database server, and must stay
     * open until the store is closed.
     */
    public R2dbcGroupStore(ConnectionFactory connectionFactory) {
        this(connectionFactory, null);
    }

    /**
     * Creates a store that reports this host from {@link #host()}. The store cannot find the database's host by itself,
     * because a connection factory does not reveal its URL.
     */
    public R2dbcGroupStore(ConnectionFactory connectionFactory, @Nullable String host) {
        super(threads -> R2dbcLink.connector(connectionFactory, threads));
        this.host = host;
    }

    @Override
    public Mono<String> host() {
        return Mono.justOrEmpty(host);
    }
}
