package io.reactorraft.torture;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.examples.accounts.Accounts;
import io.reactorraft.examples.accounts.Transfer;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The example's state machine. It tells its steps to those who aim, and has the fault that is asked for. */
record TellingAccounts(Accounts accounts, Fault fault, Consumer<String> tell)
        implements DiskStateMachine<Transfer, Long> {

    @Override
    public Optional<ByteBuffer> open(Path directory) {
        tell.accept("opening");
        Optional<ByteBuffer> note = accounts.open(directory);
        if (fault == Fault.STORE_UNSYNCED) {
            execute("COMMIT", "PRAGMA synchronous=OFF", "BEGIN");
        }
        return note;
    }

    @Override
    public Long apply(Committed<Transfer> entry) {
        Long number = accounts.apply(entry);
        if (fault == Fault.STORE_COMMITS_BY_ITSELF) {
            execute("COMMIT", "BEGIN");
        }
        return number;
    }

    @Override
    public void commit(ByteBuffer note) {
        tell.accept("saving");
        accounts.commit(note);
        tell.accept("saved");
    }

    @Override
    public void close() {
        accounts.close();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return accounts.snapshot();
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        tell.accept("restoring");
        return accounts.restore(snapshot);
    }

    @Override
    public Codec<Transfer> commandCodec() {
        return accounts.commandCodec();
    }

    @Override
    public Codec<Long> resultCodec() {
        return accounts.resultCodec();
    }

    /** Reaches into the example, which shall have no switch for doing wrong. */
    private void execute(String... statements) {
        try (Statement statement = ((Connection) field(field(accounts, "database"), "connection")).createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException | ReflectiveOperationException failed) {
            throw new IllegalStateException("the fault cannot be made", failed);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
