package io.reactorraft.benchmarks.database;

import io.reactorraft.Discovery;
import io.reactorraft.RaftNode;
import io.reactorraft.StoreStatus;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.sql.JdbcGroupStore;
import io.reactorraft.sql.SqlGroupStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Instances in this process, each with its own port and its own connection. The first one leads. */
final class DatabaseGroup implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofMinutes(5);

    private final DataSource database;
    private final String name = UUID.randomUUID().toString();
    private final List<RaftNode<byte[], Long>> nodes = new ArrayList<>();
    private final List<SqlGroupStore> stores = new ArrayList<>();

    DatabaseGroup(DataSource database, int size) {
        this.database = database;
        for (int started = 0; started < size; started++) {
            start();
        }
        Flux.interval(Duration.ofMillis(50))
                .takeUntil(poll -> leader().membership().members().stream()
                                .filter(member -> !member.learner())
                                .count()
                        == size)
                .blockLast(PATIENCE);
    }

    RaftNode<byte[], Long> start() {
        SqlGroupStore store = new JdbcGroupStore(database);
        RaftNode<byte[], Long> node = RaftNode.builder(Discovery.inStore(store), new Values())
                .clusterId(name)
                .listen("127.0.0.1:0")
                .part("coordination", Coordination.state())
                .build();
        stores.add(store);
        nodes.add(node);
        store.createTable().then(node.start()).then(node.ready()).block(PATIENCE);
        return node;
    }

    RaftNode<byte[], Long> leader() {
        return nodes.get(0);
    }

    long savedBytes() {
        return leader().selfManaged()
                .flatMap(group -> group.store())
                .map(StoreStatus::savedBytes)
                .orElse(0L);
    }

    /** Random bytes, so that the database cannot compress them. */
    Mono<?> write(int key, int bytes) {
        return Mono.defer(() -> {
            byte[] value = new byte[bytes];
            ThreadLocalRandom.current().nextBytes(value);
            ByteBuffer.wrap(value).putInt(key);
            return leader().propose(value);
        });
    }

    /** Ends the instances without their last writes, so the store is left as after a crash. */
    void abandon() {
        Flux.fromIterable(stores).flatMap(SqlGroupStore::close).blockLast(PATIENCE);
        close();
    }

    @Override
    public void close() {
        Flux.fromIterable(nodes)
                .flatMap(RaftNode::stop)
                .thenMany(Flux.fromIterable(stores).flatMap(SqlGroupStore::close))
                .blockLast(PATIENCE);
        nodes.clear();
        stores.clear();
    }
}
