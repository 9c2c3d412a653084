package io.reactorraft.spring.boot.internal.database;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.sql.SchemaException;
import io.reactorraft.sql.SqlGroupStore;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.retry.Retry;

/**
 * Checks the store's table at the start, and creates the table if {@code initialize-schema} allows that.
 * {@link ApplicationStore} runs the setup after the migrations.
 *
 * <p>A missing table, key or right needs an operator, so it fails the start with the SQL that mends it. An unreachable
 * database may come back, so the start goes on, and the setup is retried in the background. This class is thread-safe.
 */
final class TableSetup {
    /** The timeout of one attempt. It is generous, because the first connection of a process also loads the driver. */
    static final Duration MAX_ATTEMPT = Duration.ofSeconds(10);

    /** The pause before each attempt in the background. */
    static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(TableSetup.class);

    private final SqlGroupStore store;
    private final DatabaseProperties.Initialization mode;

    private final Demands demands;
    private final String schemaAdvice;
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final Mono<Void> first;

    /**
     * What the application accepts of its database. A test accepts any.
     *
     * @param hasUrl whether the application has chosen the database. Spring Boot falls back to an embedded one without a URL
     */
    record Demands(boolean isTest, boolean hasUrl, boolean acceptsLoss) {}

    TableSetup(SqlGroupStore store, DatabaseProperties.Initialization mode, Demands demands, String schemaAdvice) {
        this.store = store;
        this.mode = mode;
        this.demands = demands;
        this.schemaAdvice = schemaAdvice;
        this.first = Mono.defer(this::attempt)
                .onErrorResume(TableSetup::isTransient, failed -> Mono.fromRunnable(() -> retryInBackground(failed)))
                .cache();
    }

    /** Returns the setup for an SQL store, or null for any other store. */
    static @Nullable TableSetup of(
            GroupStore store, DatabaseProperties.Initialization mode, Demands demands, String schemaAdvice) {
        return store instanceof SqlGroupStore sql ? new TableSetup(sql, mode, demands, schemaAdvice) : null;
    }

    /**
     * Returns the first attempt, which all subscribers share. It fails only if the database has answered, and is
     * unsupported, not durable, or lacks the table, the key or a right.
     */
    Mono<Void> firstAttempt() {
        return first;
    }

    private Mono<Void> attempt() {
        return store.isEmbedded()
                .flatMap(isEmbedded -> {
                    if (isEmbedded && !demands.isTest() && !demands.hasUrl()) {
                        return Mono.error(embedded());
                    }
                    boolean creates = mode == DatabaseProperties.Initialization.ALWAYS
                            || (isEmbedded && mode == DatabaseProperties.Initialization.EMBEDDED);
                    // Check first, because a user who may use the table may lack the right to create it.
                    return store.check()
                            .onErrorResume(
                                    missing -> creates && missing instanceof SchemaException,
                                    missing -> store.createTable().then(store.check()))
                            .onErrorMap(SchemaException.class, missing -> refusal(missing, creates))
                            .then(demands.isTest() ? Mono.<Void>empty() : requireDurable());
                })
                .onErrorMap(UnsupportedOperationException.class, TableSetup::unsupported)
                .timeout(
                        MAX_ATTEMPT,
                        Mono.error(() -> new TimeoutException("no answer in " + MAX_ATTEMPT.toSeconds() + " s")));
    }

    private Mono<Void> requireDurable() {
        return store.whyNotDurable()
                .doOnNext(why -> {
                    if (demands.acceptsLoss()) {
                        LOG.warn("{}. The start goes on, because {} is true", why, Form.ACCEPT_LOSS_PROPERTY);
                    }
                })
                .filter(why -> !demands.acceptsLoss())
                .flatMap(why -> Mono.error(InvalidRaftPropertyException.of(
                        Form.DATABASE_PROPERTY,
                        why,
                        "Change that in the database. Or set " + Form.ACCEPT_LOSS_PROPERTY
                                + "=true if the application can bear the loss.")));
    }

    private void retryInBackground(Throwable failed) {
        LOG.warn("The table of the group cannot be checked, and the start goes on: {}", failed.getMessage());
        Mono.defer(this::attempt)
                .delaySubscription(PAUSE)
                .retryWhen(Retry.indefinitely().filter(TableSetup::isTransient))
                .takeUntilOther(ended.asMono())
                .subscribe(null, missing -> LOG.error("No group can begin. {}", missing.getMessage()));
    }

    private static boolean isTransient(Throwable failed) {
        return !(failed instanceof InvalidRaftPropertyException);
    }

    private InvalidRaftPropertyException refusal(SchemaException missing, boolean creates) {
        boolean lacksTable = missing.statement().startsWith("CREATE");
        String otherWay = creates || !lacksTable
                ? ""
                : "\n\nWith " + DatabaseProperties.INITIALIZE
                        + "=always, the application creates a missing table itself.";
        return new InvalidRaftPropertyException(
                Form.DATABASE_PROPERTY,
                String.valueOf(missing.getMessage()),
                (lacksTable ? schemaAdvice : "") + "Run this in the database, or add it to your migrations:\n\n"
                        + missing.statement() + otherWay,
                missing);
    }

    private static InvalidRaftPropertyException unsupported(UnsupportedOperationException refused) {
        return new InvalidRaftPropertyException(
                Form.DATABASE_PROPERTY,
                String.valueOf(refused.getMessage()),
                "Define a bean of type GroupStore for this database, or use " + Form.DISCOVERY_PROPERTY + " instead.",
                refused);
    }

    private static InvalidRaftPropertyException embedded() {
        return InvalidRaftPropertyException.of(
                Form.DATABASE_PROPERTY,
                "the database is embedded in this process, so every instance would lead a group of its own, and run all jobs",
                "Set spring.datasource.url or spring.r2dbc.url to a database that all instances share. For one instance on a laptop, set "
                        + Form.STANDALONE_PROPERTY + "=true.");
    }

    /** Stops the attempts in the background. */
    void end() {
        ended.tryEmitEmpty();
    }

    Mono<Void> closeStore() {
        return store.close();
    }
}
