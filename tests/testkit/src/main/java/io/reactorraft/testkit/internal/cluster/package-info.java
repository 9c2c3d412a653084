/** Simulates whole nodes, with clients and an operator. A {@code Trial} runs one seed of a {@code Plan}. */
@NullMarked
package io.reactorraft.testkit.internal.cluster;

import org.jspecify.annotations.NullMarked;
