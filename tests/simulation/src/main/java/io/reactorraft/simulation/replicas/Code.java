package io.reactorraft.simulation.replicas;

/** What a ledger does with the commands that are {@linkplain Oracle#isDisputed disputed}. All kinds claim the same version. */
enum Code {
    FIRST,
    /** It accepts what the first code rejects, and the other way round. */
    OTHER_RULE,
    /** It decides as the first code does, and notes another time. */
    OTHER_EFFECT
}
