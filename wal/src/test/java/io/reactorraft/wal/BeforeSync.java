package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;

/** A disk that does something of a test's before each sync. */
public record BeforeSync(Step action) implements Disk {

    @Override
    public void sync(Step flush) throws IOException {
        action.run();
        flush.run();
    }
}
