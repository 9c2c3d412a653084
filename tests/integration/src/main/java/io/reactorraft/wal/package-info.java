/**
 * Gives the torture access to hidden parts of the log, which users must not have. That is why these classes are in the
 * log's package.
 */
@NullMarked
package io.reactorraft.wal;

import org.jspecify.annotations.NullMarked;
