/** Records the calls of clients for the linearizability checker, and models a key-value store. */
@NullMarked
package io.reactorraft.testkit.internal.history;

import org.jspecify.annotations.NullMarked;
