/** Simulated processes and hosts, which dial each other as the real transport does. */
@NullMarked
package io.reactorraft.testkit.internal.processes;

import org.jspecify.annotations.NullMarked;
