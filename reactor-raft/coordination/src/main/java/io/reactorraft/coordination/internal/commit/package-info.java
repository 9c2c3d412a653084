/**
 * Runs the functions of transactions on encoded rows, and commits them. It knows no table and no class. Begin with {@code Committer}. The
 * package {@code internal.table} gives the reason for each rule.
 */
@NullMarked
package io.reactorraft.coordination.internal.commit;

import org.jspecify.annotations.NullMarked;
