package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.PATIENCE;
import static io.reactorraft.coordination.internal.table.TestTables.await;
import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static io.reactorraft.coordination.internal.table.TestTables.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.Codec;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Rows;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.TablesAdmin;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/** A key finds the row that a listing has shown, and a range is what it seems to be. */
class KeysTest {

    private static final UUID LOW = UUID.fromString("00000000-0000-0000-0000-000000000001");
    private static final UUID HIGH = UUID.fromString("f0000000-0000-0000-0000-000000000001");

    @AutoClose
    private final TestTables group = new TestTables();

    record Title(String seller, String title) {}

    record Typed(String email) {}

    record Lowered(String email) {
        Lowered {
            email = email.toLowerCase(Locale.ROOT);
        }
    }

    private static Table<UUID, Long> usersOf(Tables tables) {
        return tables.table("users", UUID.class, Long.class);
    }

    private static int rulesOf(TestTables group) {
        return group.node.status().parts().getFirst().version();
    }

    private static void assertOrder(Tables tables, UUID first, UUID second) {
        Table<UUID, Long> users = usersOf(tables);
        Rows<UUID, Long> secondPage = users.after(first);
        StepVerifier.create(secondPage.changes().mapNotNull(TableChange::key).next())
                .then(() -> complete(tables.execute(tx -> {
                    tx.put(users, LOW, 1L);
                    tx.put(users, HIGH, 2L);
                })))
                .expectNext(second)
                .expectComplete()
                .verify(PATIENCE);
        assertThat(await(users.list().map(Row::key).collectList())).containsExactly(first, second);
        assertThat(await(tables.<Integer>transact(tx -> tx.count(secondPage)))).isEqualTo(1);
        assertThat(await(users.watch(HIGH).next())).contains(2L);
        assertThat(await(tables.admin()
                                .export("users", List.of(second.toString()))
                                .single())
                        .key())
                .containsExactly(second.toString());
    }

    @Test
    void aNewTableSortsUuidsAsTheirTextAndOnlyThatNeedsNewRules() {
        complete(group.tables.verify().then(group.numbers.put(1, 1L)));
        assertThat(rulesOf(group)).isEqualTo(Rules.SIXTH_VERSION);
        assertOrder(group.tables, LOW, HIGH);
        assertThat(rulesOf(group)).isEqualTo(Rules.SEVENTH_VERSION);
    }

    @Test
    void theFirstTransactionOfATableCannotSwallowItsRecording() {
        Table<UUID, Long> users = usersOf(group.tables);
        assertThat(await(group.tables.<Boolean>transact(tx -> {
                    try {
                        tx.put(users, LOW, 1L);
                        return true;
                    } catch (RuntimeException swallowed) {
                        return false;
                    }
                })))
                .isTrue();
    }

    @Test
    void underEarlierRulesUuidsSortAsSignedNumbers() {
        try (TestTables earlier = new TestTables(Rules.SIXTH_VERSION)) {
            assertOrder(earlier.tables, HIGH, LOW);
        }
    }

    @Test
    void aBoundMustRepeatTheComponentsOfItsRange() {
        Rows<Title, Long> ofBob =
                group.tables.table("titles", Title.class, Long.class).within("bob");
        for (Function<String, Rows<Title, Long>> bound :
                List.<Function<String, Rows<Title, Long>>>of(ofBob::from, ofBob::after, ofBob::before, ofBob::within)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> bound.apply("mango"))
                    .withMessageContaining("outside this range");
        }
        assertThat(await(ofBob.within("bob", "a")
                        .from("bob")
                        .before("bob", "a")
                        .list()
                        .count()))
                .isZero();
    }

    private static List<TablesAdmin.StoredRow> rowWithKey(String key) {
        return List.of(new TablesAdmin.StoredRow(List.of(key), Codec.int64().encode(1L)));
    }

    @Test
    void anOperatorStoresTheKeyThatTheClassMakes() {
        Table<Lowered, Long> people = group.tables.table("people", Lowered.class, Long.class);
        complete(group.tables.admin().put("people", rowWithKey("Ann@example.org")));
        assertThat(await(people.get(new Lowered("ann@example.org")))).isEqualTo(1);
        assertThat(await(group.tables.admin().storedKeys("people", List.of(List.of("A")))))
                .containsExactly(List.of("a"));
        usersOf(group.tables);
        refused(
                group.tables.admin().put("users", rowWithKey("0-0-0-0-1")),
                IllegalArgumentException.class,
                "does not fit");
    }

    @Test
    void aRowThatNoKeyWouldFindIsNotListedButNamed() {
        complete(group.instance(TableSettings.DEFAULTS)
                .table("people", Typed.class, Long.class)
                .put(new Typed("Ann"), 1L));
        Table<Lowered, Long> people = group.tables.table("people", Lowered.class, Long.class);
        refused(people.list().count(), ShapeException.class, "changes the component 'email'");
        List<String> key = group.status().unreadableRows().getFirst().key();
        assertThat(await(group.tables.admin().remove("people", key))).isTrue();
        assertThat(await(people.list().count())).isZero();
    }
}
