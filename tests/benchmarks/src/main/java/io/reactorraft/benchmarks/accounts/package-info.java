/** What a run costs, by the accounts of the kernel and the JVM. */
@NullMarked
package io.reactorraft.benchmarks.accounts;

import org.jspecify.annotations.NullMarked;
