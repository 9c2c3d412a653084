/** The processes and folders of a run, and their removal. Begin with {@code RunScope}. */
@NullMarked
package io.reactorraft.benchmarks.processes;

import org.jspecify.annotations.NullMarked;
