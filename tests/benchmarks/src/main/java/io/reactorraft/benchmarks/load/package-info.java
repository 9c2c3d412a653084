/**
 * Loads and their results. Other systems run under this code too, so it uses only the JDK and HdrHistogram. Begin with
 * {@code LoadDriver}.
 */
@NullMarked
package io.reactorraft.benchmarks.load;

import org.jspecify.annotations.NullMarked;
