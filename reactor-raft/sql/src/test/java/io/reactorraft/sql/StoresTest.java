package io.reactorraft.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.r2dbc.spi.ConnectionFactory;
import io.reactorraft.spi.GroupStore;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.assertj.core.util.Throwables;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.util.context.Context;

/** What needs no server, or a driver that misbehaves. */
class StoresTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(StoresTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static DataSource source(Callable<Connection> connect) {
        return fake(DataSource.class, (proxy, method, arguments) -> connect.call());
    }

    private static Table tableOn(FakeLink link) {
        return new Table(threads -> Mono.just(link)) {};
    }

    @Test
    void jdbcNeedsNoClassOfR2dbc() throws Exception {
        URL[] jars = Stream.of(JdbcGroupStore.class, GroupStore.class, Mono.class, Publisher.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
            Object store = loader.loadClass(JdbcGroupStore.class.getName())
                    .getConstructor(DataSource.class)
                    .newInstance(source(Database.h2("alone")::connect));
            var block = loader.loadClass(Mono.class.getName()).getMethod("block", Duration.class);
            assertThatThrownBy(() ->
                            block.invoke(store.getClass().getMethod("check").invoke(store), SOON))
                    .cause()
                    .hasMessageContaining("CREATE TABLE");
            for (String method : List.of("createTable", "check", "close")) {
                block.invoke(store.getClass().getMethod(method).invoke(store), SOON);
            }
        }
    }

    @Test
    @SuppressWarnings("ThreadLocalUsage") // It lives for this test alone.
    void theSourceOfConnectionsSeesNoTransactionOfTheCaller() {
        ThreadLocal<String> transaction = new InheritableThreadLocal<>();
        transaction.set("open");
        SqlGroupStore jdbc = new JdbcGroupStore(source(() -> {
            throw new SQLException("sees " + transaction.get());
        }));
        assertThatThrownBy(() -> jdbc.check().block(SOON)).hasMessageEndingWith("sees null");
        transaction.remove();
        SqlGroupStore r2dbc = new R2dbcGroupStore(fake(
                ConnectionFactory.class,
                (proxy, method, arguments) -> Mono.deferContextual(
                        context -> Mono.error(new IOException("sees " + context.hasKey("transaction"))))));
        assertThatThrownBy(() -> r2dbc.check()
                        .contextWrite(Context.of("transaction", "open"))
                        .block(SOON))
                .hasMessageEndingWith("sees false");
    }

    @Test
    void anotherDatabaseIsNamedAndGetsItsConnectionBack() {
        List<String> calls = new CopyOnWriteArrayList<>();
        Connection oracle = fake(Connection.class, (proxy, method, arguments) -> {
            calls.add(method.getName());
            return fake(DatabaseMetaData.class, (metadata, getter, none) -> "Oracle");
        });
        assertThatThrownBy(
                        () -> new JdbcGroupStore(source(() -> oracle)).check().block(SOON))
                .isInstanceOf(UnsupportedDatabaseException.class)
                .hasMessageStartingWith("The database is Oracle.");
        assertThat(calls).endsWith("close");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:postgresql://db/shop?password=hunter2",
                "r2dbc:mysql://app:hunter2@db",
                "postgres://app:a hunter2@db",
                "{PASSWORD=a&b hunter2}",
                "jdbc:oracle:thin:app/hunter2@db"
            })
    void noStackTraceShowsAPassword(String secret) {
        SqlGroupStore store = new JdbcGroupStore(source(() -> {
            throw new SQLException("The pool failed", new SQLException("No driver for " + secret));
        }));
        assertThatThrownBy(() -> store.check().block(SOON))
                .hasMessageContaining("The pool failed: No driver for")
                .satisfies(error -> assertThat(Throwables.getStackTrace(error)).doesNotContain("hunter2"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "jdbc:postgresql://db-1.example:5432/shop?user=a@b | db-1.example",
                "jdbc:postgresql://[::1]:5432/shop | ::1",
                "jdbc:mariadb:sequential://one,two/shop | one",
                "jdbc:mysql://app:p@ss@my_db/shop | my_db",
                "jdbc:mariadb://address=(host=db)(port=1)/shop | db",
                "jdbc:h2:tcp://db/shop | db",
                "jdbc:h2:mem:shop |",
                "jdbc:postgresql:///shop?proxy=http://other |"
            })
    void theHostIsTheFirstOfTheUrl(String url, @Nullable String host) {
        assertThat(JdbcLink.hostOf(url)).isEqualTo(Optional.ofNullable(host));
    }

    @Test
    void eachCallIsOneStatementWithoutNamesInIt() {
        FakeLink link = new FakeLink();
        Table table = tableOn(link);
        Mono.when(
                        table.read("shop", "lease"),
                        SqlStoreContract.write(table, 1),
                        SqlStoreContract.write(table, 2),
                        table.names("shop"),
                        table.remove("shop", "lease"))
                .block(SOON);
        assertThat(link.events)
                .filteredOn(sql -> sql.contains("reactor_raft"))
                .hasSize(5)
                .noneMatch(sql -> sql.contains("shop") || sql.contains("lease"));
    }

    @ParameterizedTest
    @CsvSource({"40001, 6", "08006, 1"})
    void onlyAStatementThatWasRolledBackIsSentAgain(String sqlState, int statements) {
        FakeLink link = new FakeLink();
        link.answer = Mono.error(() -> new SQLException(sqlState));
        assertThatThrownBy(() -> SqlStoreContract.write(tableOn(link), 2).block(SOON))
                .hasMessageEndingWith(sqlState);
        assertThat(link.events).filteredOn(sql -> sql.startsWith("UPDATE")).hasSize(statements);
    }

    @ParameterizedTest
    @CsvSource({"512, 1, 1", "1, 101, 1", "1, 1, 524289"})
    void aGroupNameOrValueThatDoesNotFitTheTableIsRefused(int group, int name, int value) {
        StepVerifier.create(tableOn(new FakeLink())
                        .replace(
                                "g".repeat(group),
                                "n".repeat(name),
                                0,
                                new GroupStore.Versioned(1, ByteBuffer.allocate(value))))
                .expectError(IllegalArgumentException.class)
                .verify(SOON);
    }

    @Test
    void aDriverThatHangsTakesABoundedNumberOfThreads() {
        CountDownLatch end = new CountDownLatch(1);
        Mono<Boolean> hangs = new StoreThreads().call(() -> end.await(1, TimeUnit.MINUTES));
        var all = Flux.range(0, StoreThreads.MAX_THREADS)
                .flatMap(i -> hangs, StoreThreads.MAX_THREADS)
                .then()
                .toFuture();
        assertThatThrownBy(() -> hangs.block(SOON)).hasMessageContaining("still wait in the driver");
        end.countDown();
        assertThat(all).succeedsWithin(SOON);
    }
}
