package io.reactorraft.torture;

import java.util.List;
import java.util.Locale;

/** What a victim of {@code kill} and {@code power-loss} keeps on its disk. */
enum Subject {
    /** A log and a snapshot store, without a node. */
    STORES,
    /** Three members, each with the state machine of the SQLite example. */
    SQLITE;

    Testimony testimony() {
        return this == STORES ? new Witness() : new AccountsWitness();
    }

    /** The arguments of a victim. */
    List<String> with(Fault fault, long operations) {
        return List.of("--subject", name(), "--fault", fault.name(), "--operations", Long.toString(operations));
    }

    /** For the command that repeats a failure. */
    String option() {
        return this == STORES ? "" : " --subject " + name().toLowerCase(Locale.ROOT);
    }
}
