package io.reactorraft.wal;

import java.io.IOException;

/** A disk that does something of a test's before each sync. */
record BeforeSync(Step action) implements Disk {

    @Override
    public void sync(Step flush) throws IOException {
        action.run();
        flush.run();
    }
}
