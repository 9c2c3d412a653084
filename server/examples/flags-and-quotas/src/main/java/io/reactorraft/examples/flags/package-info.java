/** An application that keeps feature flags and quotas in replicated tables. */
@NullMarked
package io.reactorraft.examples.flags;

import org.jspecify.annotations.NullMarked;
