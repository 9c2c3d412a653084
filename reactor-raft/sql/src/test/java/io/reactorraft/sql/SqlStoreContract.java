package io.reactorraft.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.r2dbc.spi.IsolationLevel;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.GroupStoreContract;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** What both stores do on every database. */
abstract class SqlStoreContract extends GroupStoreContract {

    final Api api;
    final Database database;
    final Deque<Runnable> toClose = new ArrayDeque<>();
    private final Deque<IsolationLevel> levels = new ArrayDeque<>(
            List.of(IsolationLevel.SERIALIZABLE, IsolationLevel.REPEATABLE_READ, IsolationLevel.READ_UNCOMMITTED));

    SqlStoreContract(Api api, Database database) {
        this.api = api;
        this.database = database;
    }

    @BeforeEach
    void createTable() {
        database.run("DROP TABLE IF EXISTS reactor_raft", database.dialect().createTable());
    }

    @AfterEach
    void closeAll() {
        toClose.forEach(Runnable::run);
    }

    /** Each store of a test has another isolation level. */
    @Override
    protected SqlGroupStore store() {
        return pool(database, levels.remove()).store();
    }

    /** A store that leaks the one connection of this pool gets no other. */
    Api.Pool pool(Database at, IsolationLevel isolation) {
        return pool(at, isolation, 1);
    }

    Api.Pool pool(Database at, IsolationLevel isolation, int size) {
        Api.Pool pool = api.pool(at, isolation, size);
        toClose.push(pool.close());
        toClose.push(() -> pool.store().close().block(SOON));
        return pool;
    }

    SqlGroupStore unpooled(Database at) {
        SqlGroupStore store = api.unpooled(at);
        toClose.push(() -> store.close().block(SOON));
        return store;
    }

    Database userWith(String rights) {
        String user = "user_" + UUID.randomUUID().toString().substring(0, 8);
        return database.run(
                        "CREATE USER " + user + (database.dialect() == Dialect.MYSQL ? " IDENTIFIED BY" : " PASSWORD")
                                + " 'secret'",
                        "GRANT " + rights + " ON reactor_raft TO " + user)
                .as(user, "secret");
    }

    static Mono<Boolean> write(GroupStore store, long version) {
        return store.replace("g", "n", version - 1, value(version, "text"));
    }

    static <T> void expect(Mono<T> call, T answer) {
        StepVerifier.create(call).expectNext(answer).expectComplete().verify(SOON);
    }

    private static String mendingOf(Mono<?> call) {
        SchemaException error = catchThrowableOfType(SchemaException.class, () -> call.block(SOON));
        assertThat(error).isNotNull().hasMessageEndingWith(error.statement());
        return error.statement();
    }

    @Test
    void eachCallTellsHowToCreateAMissingTable() {
        database.run("DROP TABLE reactor_raft");
        SqlGroupStore store = unpooled(database);
        String statement = mendingOf(store.check());
        for (Mono<?> call : List.of(
                store.read("g", "n"),
                write(store, 1),
                write(store, 2),
                store.names("g").then(),
                store.remove("g", "n"))) {
            assertThat(mendingOf(call)).isEqualTo(statement);
        }
        database.run(statement);
        expect(store.check().then(write(store, 1)), true);
    }

    @Test
    void aMissingTableIsNamedWithTheSchemaInWhichItWasLookedFor() throws SQLException {
        database.run("DROP TABLE reactor_raft");
        try (var connection = database.connect()) {
            String schema = database.dialect() == Dialect.MYSQL ? connection.getCatalog() : connection.getSchema();
            assertThatThrownBy(() -> unpooled(database).check().block(SOON))
                    .hasMessageContaining("not found in the schema " + schema + ".");
        }
    }

    /** As a restore leaves the table until its last step. */
    private SqlGroupStore storeWithoutTheKey() {
        database.run(
                "DROP TABLE reactor_raft", database.dialect().createTable().replaceFirst(", PRIMARY KEY [^)]*\\)", ""));
        return unpooled(database);
    }

    @Test
    void noRecordIsAddedWithoutTheKey() throws SQLException {
        SqlGroupStore store = storeWithoutTheKey();
        database.run("CREATE UNIQUE INDEX not_the_key ON reactor_raft (group_name, record_name, version)");

        String statement = mendingOf(write(store, 1));
        assertThat(mendingOf(store.check())).isEqualTo(statement);
        assertThat(database.count("reactor_raft")).isZero();

        database.run(statement);
        expect(store.check().then(write(store, 1)), true);
    }

    @Test
    void theKeyOfATableInAnotherSchemaDoesNotCount() {
        SqlGroupStore store = storeWithoutTheKey();
        database.run(
                "CREATE SCHEMA neighbour",
                database.dialect().createTable().replaceFirst("reactor_raft", "neighbour.reactor_raft"));
        try {
            assertThat(mendingOf(write(store, 1))).contains("PRIMARY KEY");
        } finally {
            database.run("DROP TABLE neighbour.reactor_raft", "DROP SCHEMA neighbour");
        }
    }

    @Test
    void twoRowsOfOneRecordAreAnError() {
        SqlGroupStore store = storeWithoutTheKey();
        database.run("INSERT INTO reactor_raft VALUES ('g', 'n', 1, ''), ('g', 'n', 1, '')");

        for (Mono<?> call : List.of(store.read("g", "n"), write(store, 2))) {
            assertThatThrownBy(() -> call.block(SOON)).hasMessageContaining("several rows for the record n of g");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT", "INSERT", "UPDATE", "DELETE"})
    void aMissingRightIsMendedByTheStatement(String right) {
        SqlGroupStore store = unpooled(userWith(Stream.of("SELECT", "INSERT", "UPDATE", "DELETE")
                .filter(other -> !other.equals(right))
                .collect(Collectors.joining(", "))));
        String statement = mendingOf(store.check());
        assertThat(mendingOf(write(store, 1)
                        .then(write(store, 2))
                        .then(store.read("g", "n"))
                        .then(store.remove("g", "n"))))
                .isEqualTo(statement);
        database.run(statement);
        store.createTable().then(store.check()).block(SOON);
    }

    @Test
    void aUserWhoMayNotCreateTheTableGetsItsStatement() {
        SqlGroupStore store = unpooled(userWith("SELECT"));
        database.run("DROP TABLE reactor_raft");
        assertThat(mendingOf(store.createTable())).startsWith("CREATE TABLE");
    }

    @Test
    void severalInstancesCreateTheTableAtOnce() {
        List<SqlGroupStore> stores = List.of(store(), store(), store());
        for (int round = 0; round < 5; round++) {
            database.run("DROP TABLE reactor_raft");
            Flux.fromIterable(stores)
                    .flatMap(store -> store.createTable().then(store.check()))
                    .blockLast(SOON);
        }
    }

    @Test
    void theStoreKeepsItsConnectionAndGivesItBackAsItWas() {
        Api.Pool pool = pool(database, IsolationLevel.READ_COMMITTED);
        Boolean autoCommit = pool.borrow().block(SOON);
        expect(write(pool.store(), 1), true);
        var application = pool.borrow().toFuture();
        expect(write(pool.store(), 2), true);
        assertThat(application).isNotDone();
        pool.store().close().block(SOON);
        assertThat(application).succeedsWithin(SOON).isEqualTo(autoCommit);
    }

    @Test
    void anUncommittedChangeIsNotRead() throws SQLException {
        SqlGroupStore store = pool(database, IsolationLevel.READ_UNCOMMITTED).store();
        expect(write(store, 1), true);
        try (var other = database.connect();
                var statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("UPDATE reactor_raft SET version = 9");
            expect(store.read("g", "n"), value(1, "text"));
        }
    }

    /** The server runs on this machine. Databases round to the millisecond in their own ways. */
    @Test
    void eachCallTellsThePresentTimeOfTheDatabase() {
        Mono<Instant> time = store().time();
        for (int call = 0; call < 20; call++) {
            Instant before = Instant.now();
            assertThat(time.block(SOON))
                    .isBetween(before.minusMillis(1), Instant.now().plusMillis(1));
        }
    }

    @Test
    void theTimeIsTheSameInEveryTimeZone() throws SQLException {
        try (var session = database.connect();
                var statement = session.createStatement()) {
            statement.execute(
                    database.dialect() == Dialect.MYSQL ? "SET time_zone = '+09:00'" : "SET TIME ZONE 'Asia/Tokyo'");
            long before = System.currentTimeMillis();
            try (var row = statement.executeQuery(database.dialect().timeQuery())) {
                assertThat(row.next()).isTrue();
                assertThat(row.getLong(2)).isBetween(before - 1, System.currentTimeMillis() + 1);
            }
        }
    }

    @Test
    void theStoreKnowsWhereItsDatabaseIs() {
        SqlGroupStore store = unpooled(database);
        boolean embedded = database.dialect() == Dialect.H2;
        expect(store.isEmbedded(), embedded);
        assertThat(store.host().block(SOON)).isEqualTo(embedded || api == Api.R2DBC ? null : "127.0.0.1");
    }

    @Test
    void theGroupsWithARecordAreListed() {
        SqlGroupStore store = unpooled(database);
        expect(write(store, 1), true);
        expect(store.replace("Bücher/default", "n", GroupStore.ABSENT, value(1, "text")), true);
        expect(store.replace("other", "m", GroupStore.ABSENT, value(1, "text")), true);

        expect(store.groupsWith("n").collectSortedList(), List.of("Bücher/default", "g"));
        expect(store.groupsWith("none").collectList(), List.of());
    }
}
