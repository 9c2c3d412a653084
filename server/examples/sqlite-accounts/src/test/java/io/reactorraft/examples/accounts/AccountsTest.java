package io.reactorraft.examples.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.reactorraft.Committed;
import io.reactorraft.testkit.DiskStateMachineContract;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Inherits the tests that every state machine on disk must pass. */
@Tag("slow")
class AccountsTest extends DiskStateMachineContract<Accounts, Transfer> {

    @Override
    protected Accounts stateMachine() {
        return new Accounts();
    }

    @Override
    protected Transfer command(int number, String text) {
        return new Transfer(Accounts.BANK, "ada", 1 + number, text);
    }

    @Override
    protected Object state(Accounts accounts) {
        return List.of(accounts.balance("ada"), accounts.transfersAfter(0).hashCode());
    }

    /** Only a page of the transfers is damaged. The balances stay readable, so SQLite itself would take the next command. */
    @Test
    void aFailedQueryIsNoRejectionAndNoCommandFollowsIt(@TempDir Path directory) throws IOException {
        Accounts accounts = new Accounts();
        accounts.open(directory);
        accounts.commit(ByteBuffer.allocate(1));
        for (int i = 0; i < 100; i++) {
            accounts.apply(entry(command(i, "x".repeat(1000))));
        }
        accounts.commit(ByteBuffer.allocate(1));
        accounts.close();
        Path file = directory.resolve("accounts.db");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 4096 / 2 * 4096] = -1; // the type of a page
        Files.write(file, bytes);
        accounts.open(directory);
        assertThat(accounts.balance("ada")).isPositive();

        assertThatIllegalStateException()
                .isThrownBy(() -> accounts.transfersAfter(0))
                .withMessageContaining("SQLITE_CORRUPT");
        assertThatIllegalStateException().isThrownBy(() -> accounts.apply(entry(new Transfer("ada", "bob", 1, ""))));
        assertThatIllegalStateException().isThrownBy(() -> accounts.commit(ByteBuffer.allocate(1)));
        accounts.close();
    }

    private static Committed<Transfer> entry(Transfer transfer) {
        return new Committed<>(1, 1, Instant.EPOCH, 1, transfer);
    }
}
