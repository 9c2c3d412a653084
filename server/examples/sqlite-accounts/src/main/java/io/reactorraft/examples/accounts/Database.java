package io.reactorraft.examples.accounts;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.sqlite.SQLiteCommitListener;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;

/** A connection to SQLite that is always in a transaction. It knows nothing of accounts, so you can copy it as it is. */
final class Database {
    private final Connection connection;
    private boolean isRolledBack;

    interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    Database(Path file) {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.WAL); // a snapshot reads while commands write
        config.setSynchronous(SQLiteConfig.SynchronousMode.FULL); // with less, a loss of power undoes commits
        config.setJournalSizeLimit(16 << 20); // the WAL shrinks again after a restore or a long snapshot
        try {
            connection = config.createConnection("jdbc:sqlite:" + file.toUri());
            connection.setAutoCommit(false);
            connection.unwrap(SQLiteConnection.class).addCommitListener(new SQLiteCommitListener() {
                @Override
                public void onCommit() {}

                @Override
                public void onRollback() {
                    isRolledBack = true;
                }
            });
        } catch (SQLException failed) {
            throw new IllegalStateException("cannot open " + file + ": " + failed.getMessage(), failed);
        }
    }

    /** Runs a statement, and answers its rows if it has any. */
    <T> List<T> query(String sql, Row<T> row, Object... arguments) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < arguments.length; i++) {
                statement.setObject(i + 1, arguments[i]);
            }
            List<T> found = new ArrayList<>();
            if (statement.execute()) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    found.add(row.read(rows));
                }
            }
            return found;
        } catch (SQLException failed) {
            // Most errors fail one statement. But after an I/O error, even in a query, SQLite may have rolled the whole
            // transaction back. No command must be applied to what is left.
            throw isRolledBack ? closeAfter(failed) : unchecked(failed);
        }
    }

    void update(String sql, Object... arguments) {
        query(sql, row -> row, arguments);
    }

    void commit() {
        try {
            connection.commit();
        } catch (SQLException failed) {
            throw closeAfter(failed);
        }
    }

    /** Rolls the transaction back. */
    void close() {
        try {
            connection.close();
        } catch (SQLException failed) {
            throw new IllegalStateException("cannot close SQLite: " + failed.getMessage(), failed);
        }
    }

    /** All later calls fail. */
    private IllegalStateException closeAfter(SQLException failed) {
        close();
        return unchecked(failed);
    }

    private static IllegalStateException unchecked(SQLException failed) {
        return new IllegalStateException("SQLite failed: " + failed.getMessage(), failed);
    }
}
