package io.reactorraft.jobs;

import com.zaxxer.hikari.HikariDataSource;
import io.r2dbc.pool.ConnectionPool;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import reactor.core.publisher.Mono;

/** What {@link RaftReplica} and {@link ShedLockReplica} share: the job's work, and the faults that happen inside an application. */
class Workload {
    /** Lines of the log. The first has the time at which Spring Boot logs "Started". */
    static final String STARTED = "started: ";

    static final String HANGS = "a run hangs";

    /** Questions. */
    static final String HANG_IN_RUNS = "hang";

    static final String END_RUNS = "end";
    static final String EXHAUST_POOL = "exhaust";
    static final String FREE_POOL = "free";

    private final ApplicationContext context;
    private final List<AutoCloseable> connections = new ArrayList<>();
    private volatile boolean hangs;

    Workload(ApplicationContext context) {
        this.context = context;
    }

    @EventListener
    void started(ApplicationStartedEvent event) {
        System.out.println(STARTED + event.getTimestamp());
    }

    void run(long firing, long token) {
        new Run(firing, System.currentTimeMillis(), token).write(Run.JOB);
        if (hangs) {
            System.out.println(HANGS);
            Instance.await("the end of the run", () -> !hangs);
        }
    }

    /** For the thread that reads the questions. */
    String obey(String order) {
        try {
            switch (order) {
                case HANG_IN_RUNS -> hangs = true;
                case END_RUNS -> hangs = false;
                case EXHAUST_POOL -> exhaustPool();
                case FREE_POOL -> freePool();
                default -> throw new IllegalArgumentException(order);
            }
        } catch (Exception failed) {
            throw new IllegalStateException(failed);
        }
        return "done";
    }

    private void exhaustPool() throws SQLException {
        if (context.containsBean("dataSource")) {
            Jdbc.exhaust(context, connections);
        } else {
            R2dbc.exhaust(context, connections);
        }
    }

    private void freePool() throws Exception {
        for (AutoCloseable connection : connections) {
            connection.close();
        }
        connections.clear();
    }

    /** A process has the classes of only one pool. */
    private static final class Jdbc {
        static void exhaust(ApplicationContext context, List<AutoCloseable> taken) throws SQLException {
            HikariDataSource pool = context.getBean(HikariDataSource.class);
            do {
                taken.add(pool.getConnection());
            } while (pool.getHikariPoolMXBean().getActiveConnections() < pool.getMaximumPoolSize());
        }
    }

    private static final class R2dbc {
        static void exhaust(ApplicationContext context, List<AutoCloseable> taken) {
            ConnectionPool pool = context.getBean(ConnectionPool.class);
            var metrics = pool.getMetrics().orElseThrow();
            while (metrics.acquiredSize() < metrics.getMaxAllocatedSize()) {
                var connection = pool.create().blockOptional().orElseThrow();
                taken.add(() -> Mono.from(connection.close()).block());
            }
        }
    }
}
