/**
 * The {@code Workload} of the tables, and the {@code TableHistory} that checks its notes. The torture in {@code tests/integration}
 * compiles this package too, so it must use nothing else of the simulation.
 *
 * <p>Callers on all instances run random functions, which read keys, ranges and counts, and write other keys. Some
 * functions only read, throw, set timers or use an idempotency key. Live streams are cut at random elements and resumed
 * on other instances. A failed call must have no effect, and each timer must run once and not early. After the faults,
 * all calls, timers and events must finish.
 */
@NullMarked
package io.reactorraft.simulation.tables;

import org.jspecify.annotations.NullMarked;
