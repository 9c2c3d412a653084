package io.reactorraft.wal;

import io.reactorraft.spi.StartRefusedException;
import java.nio.file.Path;

/** A process that opens a log, says how that went, and closes it. */
public final class OpenElsewhere {
    private OpenElsewhere() {}

    public static void main(String[] directory) {
        System.out.println(open(directory[0]));
    }

    /** How it went. */
    static String open(String directory) {
        ChronicleLogStore store = new ChronicleLogStore(Logs.SMALL);
        try {
            store.open(Path.of(directory), "c1", "n1").block(Logs.SOON);
            return "opened by n1";
        } catch (StartRefusedException refused) {
            return refused.kind() + " " + refused.getMessage();
        } finally {
            store.close().block(Logs.SOON);
        }
    }
}
