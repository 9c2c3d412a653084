package io.reactorraft.integration;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.Discovery;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.sql.JdbcGroupStore;
import io.reactorraft.sql.SqlGroupStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One instance of {@link DatabaseCrashTest}, with default settings. Its state is a chain of hashes, so a length and the last hash stand for
 * all writes so far. It prints each state that a caller, a read or a watch sees.
 */
final class ChainReplica implements StateMachine<Long, String> {

    static final String SEEN = "SEEN ";
    static final String HAS = "HAS ";

    private final List<Long> hashes = new ArrayList<>(List.of(0L));

    /** The arguments are a JDBC URL, the cluster id, a directory, and the length of a state that must not be lost. */
    public static void main(String[] args) throws SQLException, IOException {
        SqlGroupStore store = new JdbcGroupStore(dataSource(args[0]));
        ChainReplica chain = new ChainReplica();
        RaftNode<Long, String> node = RaftNode.builder(Discovery.inStore(store), chain)
                .clusterId(args[1])
                .dataDir(Path.of(args[2]))
                .listen("127.0.0.1:0")
                .build();
        store.createTable().then(node.start()).then(node.ready()).block();
        int length = Integer.parseInt(args[3]);
        System.out.println(HAS
                + node.read(() -> chain.at(Math.min(length, chain.hashes.size() - 1)))
                        .retry(10)
                        .block());

        BufferedReader test = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        test.readLine();
        Flux<String> written = Flux.range(0, Integer.MAX_VALUE)
                .flatMap(
                        each -> node.propose(ThreadLocalRandom.current().nextLong())
                                .map(applied -> applied.result())
                                .onErrorComplete(),
                        8);
        Flux<String> read = Flux.interval(Duration.ofMillis(2))
                .onBackpressureDrop()
                .concatMap(tick -> node.read(Consistency.STALE, chain::latest).onErrorComplete(), 1);
        Flux.merge(written, read, node.watch(chain::latest)).subscribe(state -> System.out.println(SEEN + state));
        test.readLine();
        Runtime.getRuntime().halt(1); // the test has ended
    }

    private static DataSource dataSource(String url) throws SQLException {
        if (url.startsWith("jdbc:mariadb")) {
            return new MariaDbDataSource(url);
        }
        PGSimpleDataSource postgres = new PGSimpleDataSource();
        postgres.setURL(url);
        return postgres;
    }

    private String at(int length) {
        return length + " " + hashes.get(length);
    }

    private String latest() {
        return at(hashes.size() - 1);
    }

    @Override
    public Codec<Long> commandCodec() {
        return Codec.int64();
    }

    @Override
    public Codec<String> resultCodec() {
        return Codec.utf8();
    }

    @Override
    public String apply(Committed<Long> entry) {
        hashes.add(hashes.get(hashes.size() - 1) * 31 + entry.command());
        return latest();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        ByteBuffer all = ByteBuffer.allocate(hashes.size() * Long.BYTES);
        hashes.forEach(all::putLong);
        return Flux.just(all.flip());
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        hashes.clear();
        return snapshot.doOnNext(all -> {
                    while (all.hasRemaining()) {
                        hashes.add(all.getLong());
                    }
                })
                .then();
    }
}
