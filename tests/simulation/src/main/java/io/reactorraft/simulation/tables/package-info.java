/**
 * The {@code Workload} of the tables, and the {@code TableHistory} that checks its notes. The torture in {@code tests/integration}
 * compiles this package too, so it must use nothing else of the simulation.
 */
@NullMarked
package io.reactorraft.simulation.tables;

import org.jspecify.annotations.NullMarked;
