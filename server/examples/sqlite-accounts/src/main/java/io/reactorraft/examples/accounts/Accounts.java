package io.reactorraft.examples.accounts;

import static java.util.Objects.requireNonNull;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Balances, and all transfers that led to them. Only the node's apply thread calls it. */
public final class Accounts implements DiskStateMachine<Transfer, Long> {
    /** The only account that may be overdrawn. */
    public static final String BANK = "bank";

    private static final int PAGE = 500;

    private Path file = Path.of("");
    private @Nullable Database database;
    private boolean hasUncommittedChanges;

    @Override
    public Optional<ByteBuffer> open(Path directory) {
        file = directory.resolve("accounts.db");
        database = new Database(file);
        hasUncommittedChanges = false;
        db().update("CREATE TABLE IF NOT EXISTS note (id INTEGER PRIMARY KEY, bytes BLOB)");
        db().update("CREATE TABLE IF NOT EXISTS accounts (name TEXT PRIMARY KEY, cents INTEGER)");
        db().update("CREATE TABLE IF NOT EXISTS transfers (number INTEGER PRIMARY KEY, payer, payee, cents, purpose)");
        return db().query("SELECT bytes FROM note", row -> ByteBuffer.wrap(row.getBytes(1))).stream()
                .findFirst();
    }

    /** Answers the transfer's number. Only a lack of money is a rejection, since only that is the same on all members. */
    @Override
    public Long apply(Committed<Transfer> entry) {
        Transfer transfer = entry.command();
        if (!transfer.from().equals(BANK) && balance(transfer.from()) < transfer.cents()) {
            throw new RaftException.Rejected(transfer.from() + " has less than " + transfer.cents() + " cents");
        }
        return book(transfer);
    }

    private long book(Transfer transfer) {
        hasUncommittedChanges = true;
        String add = "INSERT INTO accounts VALUES (?, ?) ON CONFLICT DO UPDATE SET cents = cents + excluded.cents";
        db().update(add, transfer.from(), -transfer.cents());
        db().update(add, transfer.to(), transfer.cents());
        String insert = "INSERT INTO transfers VALUES (NULL, ?, ?, ?, ?)";
        db().update(insert, transfer.from(), transfer.to(), transfer.cents(), transfer.purpose());
        return db().query("SELECT last_insert_rowid()", row -> row.getLong(1)).get(0);
    }

    @Override
    public void commit(ByteBuffer note) {
        db().update("REPLACE INTO note VALUES (1, ?)", Codec.bytes().decode(note));
        db().commit();
        hasUncommittedChanges = false;
    }

    @Override
    public void close() {
        if (database != null) {
            database.close();
            database = null;
        }
    }

    /** Reads on a second connection, which sees the last commit. The transfers are enough, since the balances follow from them. */
    @Override
    public Flux<ByteBuffer> snapshot() {
        if (hasUncommittedChanges) {
            throw new IllegalStateException("a snapshot needs a commit first: call RaftNode.backup");
        }
        Database reader = new Database(file);
        long count;
        try { // The first query fixes what the transaction sees, so it runs before this method returns.
            count = reader.query("SELECT max(number) FROM transfers", row -> row.getLong(1))
                    .get(0);
        } catch (RuntimeException failed) {
            reader.close();
            throw failed;
        }
        return Flux.range(0, Math.toIntExact((count + PAGE - 1) / PAGE))
                .map(page -> Transfer.encode(page(reader, (long) page * PAGE)))
                .doFinally(end -> reader.close());
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.doOnNext(page -> Transfer.decode(page).forEach(this::book))
                .then();
    }

    /** In cents. Call it in {@code RaftNode.read}. */
    public long balance(String account) {
        return db().query("SELECT sum(cents) FROM accounts WHERE name = ?", row -> row.getLong(1), account)
                .get(0);
    }

    /** The next 500 transfers. They count from 1. Call it in {@code RaftNode.read}. */
    public List<Transfer> transfersAfter(long number) {
        return page(db(), number);
    }

    private static List<Transfer> page(Database database, long after) {
        return database.query(
                "SELECT payer, payee, cents, purpose FROM transfers WHERE number > ? ORDER BY number LIMIT " + PAGE,
                row -> new Transfer(row.getString(1), row.getString(2), row.getInt(3), row.getString(4)),
                after);
    }

    private Database db() {
        return requireNonNull(database, "the accounts are not open");
    }

    @Override
    public Codec<Transfer> commandCodec() {
        return Codec.of(
                transfer -> Transfer.encode(List.of(transfer)),
                bytes -> Transfer.decode(bytes).get(0));
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }
}
