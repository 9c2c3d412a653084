/**
 * Lets the test kit start a node on threads and clocks of its own. {@code VirtualNode} is internal. It is in the engine's package so
 * that the builder's hook for it need not be public.
 */
@NullMarked
package io.reactorraft;

import org.jspecify.annotations.NullMarked;
