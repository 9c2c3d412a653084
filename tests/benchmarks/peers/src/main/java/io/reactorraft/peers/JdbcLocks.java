package io.reactorraft.peers;

import com.zaxxer.hikari.HikariDataSource;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;

/**
 * One PostgreSQL server, or a client with Spring Integration's {@link JdbcLockRegistry}.
 *
 * <p>The insert statement uses {@code ON CONFLICT DO NOTHING}. Each thread has its own connection.
 * {@code --jvm=-Djdbc.connections=10} selects Spring Boot's default pool size instead, which slows the lock table down
 * under 64 threads.
 */
public final class JdbcLocks implements Contender.Locks {
    /** One for each thread of the largest default load, so that no thread waits for the pool. */
    private static final int CONNECTIONS = Integer.getInteger("jdbc.connections", 64);

    private @Nullable JdbcLockRegistry registry;

    public JdbcLocks(Place place) throws IOException, InterruptedException {
        if (place.isMember()) {
            Postgres.start(place, 2 * CONNECTIONS);
            return;
        }
        DataSource pool = pool(place);
        awaitTable(place, pool);
        DefaultLockRepository repository = new DefaultLockRepository(pool);
        repository.setTransactionManager(new JdbcTransactionManager(pool));
        // Spring Integration's advice for PostgreSQL: a taken lock then causes no error.
        repository.setInsertQuery(repository.getInsertQuery() + " ON CONFLICT DO NOTHING");
        repository.afterPropertiesSet();
        repository.afterSingletonsInstantiated();
        registry = new JdbcLockRegistry(repository);
    }

    @Override
    public Mutex mutex(String name) {
        return Mutex.of(Objects.requireNonNull(registry).obtain(name));
    }

    private static DataSource pool(Place place) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(Postgres.url(place));
        pool.setMaximumPoolSize(CONNECTIONS);
        pool.setInitializationFailTimeout(Duration.ofMinutes(1).toMillis()); // the server starts at the same time
        pool.setMaxLifetime(0); // each connection is a process of the server, whose CPU time is measured
        return pool;
    }

    /** The first client creates the table. */
    private static void awaitTable(Place place, DataSource pool) throws InterruptedException {
        if (place.index() == Place.MEMBERS) {
            new ResourceDatabasePopulator(
                            new ClassPathResource("org/springframework/integration/jdbc/schema-postgresql.sql"))
                    .execute(pool);
        }
        while (new JdbcTemplate(pool).queryForObject("SELECT to_regclass('int_lock')", String.class) == null) {
            Pause.REAL.pass(Duration.ofMillis(100));
        }
    }
}
