/** Tables, ratios and pictures of results. Begin with {@code ResultTable}. */
@NullMarked
package io.reactorraft.benchmarks.results;

import org.jspecify.annotations.NullMarked;
