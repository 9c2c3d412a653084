/** An application whose replicated state lies in SQLite. */
@NullMarked
package io.reactorraft.examples.accounts;

import org.jspecify.annotations.NullMarked;
