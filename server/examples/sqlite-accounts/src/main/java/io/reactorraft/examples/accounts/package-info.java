/** An application whose replicated state lies in SQLite. Begin with {@code Accounts}. */
@NullMarked
package io.reactorraft.examples.accounts;

import org.jspecify.annotations.NullMarked;
