package io.reactorraft.benchmarks.load;

import java.util.concurrent.CompletionStage;

/**
 * A process whose state machine keeps keys and values on disk. A command is a key of eight bytes that is not negative, and then the value.
 */
public interface StoreMember extends Contender.Writes {
    /** The system property with the number of keys. */
    String KEYS = "benchmarks.keys";
    /** The system property with the size of a command. */
    String COMMAND_BYTES = "benchmarks.commandBytes";
    /** Its value counts all commands that were ever applied, so a command that is lost or applied twice shows. */
    long COUNT_KEY = -2;

    /** A linearizable read in this process. A key that was never written has an empty value. */
    CompletionStage<byte[]> get(long key);

    /** Stops the member in order. */
    void stop() throws Exception;

    /**
     * What this process has done since its start.
     *
     * @param commands that its state machine has applied
     * @param snapshots that its state machine has loaded
     */
    record Work(long commands, int snapshots) {}
}
