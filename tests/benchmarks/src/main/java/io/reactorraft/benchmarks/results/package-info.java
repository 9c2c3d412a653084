/** Tables, ratios and pictures of results. */
@NullMarked
package io.reactorraft.benchmarks.results;

import org.jspecify.annotations.NullMarked;
