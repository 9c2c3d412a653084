package io.reactorraft.examples.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A statement fails in a transaction that has changes. */
class DatabaseTest {
    @TempDir
    Path directory;

    private Database database;

    @BeforeEach
    void commitOneRowAndAddAnother() {
        database = new Database(directory.resolve("test.db"));
        database.update("CREATE TABLE notes (text UNIQUE)");
        database.update("INSERT INTO notes VALUES ('committed')");
        database.commit();
        database.update("INSERT INTO notes VALUES ('pending')");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SELECT json('{') | malformed JSON",
                "SELECT nonsense FROM notes | no such column",
                "INSERT INTO notes VALUES ('pending') | SQLITE_CONSTRAINT"
            })
    void anErrorThatKeepsTheTransactionFailsOnlyItsStatement(String sql, String cause) {
        assertThatIllegalStateException().isThrownBy(() -> database.update(sql)).withMessageContaining(cause);

        database.update("INSERT INTO notes VALUES ('later')");
        database.commit();
        assertThat(afterARestart()).containsExactly("committed", "pending", "later");
    }

    /** The code of the error is the same as above, so it cannot tell the two cases apart. */
    @Test
    void afterARollbackAllLaterCallsFail() {
        assertThatIllegalStateException()
                .isThrownBy(() -> database.update("INSERT OR ROLLBACK INTO notes VALUES ('pending')"))
                .withMessageContaining("SQLITE_CONSTRAINT");
        assertThatNothingWorks();
    }

    @Test
    void aFullDatabaseRollsBackToo() {
        database.update("PRAGMA max_page_count = 10");
        assertThatIllegalStateException()
                .isThrownBy(() -> database.update("INSERT INTO notes VALUES (?)", "x".repeat(100_000)))
                .withMessageContaining("SQLITE_FULL");
        assertThatNothingWorks();
    }

    private void assertThatNothingWorks() {
        assertThatIllegalStateException().isThrownBy(this::notes);
        assertThatIllegalStateException().isThrownBy(() -> database.update("INSERT INTO notes VALUES ('later')"));
        assertThatIllegalStateException().isThrownBy(database::commit);
        assertThat(afterARestart()).containsExactly("committed");
    }

    private List<String> afterARestart() {
        database.close();
        database = new Database(directory.resolve("test.db"));
        return notes();
    }

    private List<String> notes() {
        return database.query("SELECT text FROM notes ORDER BY rowid", row -> row.getString(1));
    }
}
