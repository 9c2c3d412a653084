/** The processes and folders of a run, and their removal. */
@NullMarked
package io.reactorraft.benchmarks.processes;

import org.jspecify.annotations.NullMarked;
