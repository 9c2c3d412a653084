/**
 * The {@code Workload} of the tables, and the {@code TableHistory} that checks its notes. The torture in {@code tests/integration}
 * compiles this package too, so it must use nothing else of the simulation.
 *
 * <p>Callers on all instances run random functions, which read keys, ranges and counts, and write other keys. Some
 * functions only read, throw, set timers or use an idempotency key. Live streams are cut at random elements and resumed
 * on other instances. A failed call must have no effect, and each timer must run once and not early. After the faults,
 * all calls, timers and events must finish.
 *
 * <p>Only the simulation adds these strains to a workload:
 *
 * <ul>
 *   <li>{@code SlowFunctions}: a stuck function is interrupted after ten seconds, and has no effect. After the faults, a slow transaction
 *       commits although all instances write its rows, and writes to other rows overtake it.
 *   <li>{@code Ballast}: a transaction that full tables refuse changes nothing. Timers and events drain into the reserve, and not beyond it.
 *   <li>{@code FrozenReaders}: a reader that thaws gets a right copy or an error. The id of another range gives a reset.
 *   <li>{@code Parcels}: an old release keeps the added property of a row, and runs no timer or event without it. Its own timers continue.
 *       A request takes effect once across the releases, and a table of UUIDs keeps its order.
 * </ul>
 */
@NullMarked
package io.reactorraft.simulation.tables;

import org.jspecify.annotations.NullMarked;
