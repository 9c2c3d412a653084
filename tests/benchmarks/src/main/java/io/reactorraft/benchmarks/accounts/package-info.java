/** Measures the cost of a run, by the accounts of the kernel and the JVM. Begin with {@code LinuxAccounts}. */
@NullMarked
package io.reactorraft.benchmarks.accounts;

import org.jspecify.annotations.NullMarked;
