/**
 * Systems that run side by side and take short turns. The other systems are in the module {@code peers}. Begin with
 * {@code CompareCommand}.
 */
@NullMarked
package io.reactorraft.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
