/** Fits the application's tables into its start and its end, and finds their methods. Begin with {@code TablesRunner}. */
@NullMarked
package io.reactorraft.spring.boot.internal.tables;

import org.jspecify.annotations.NullMarked;
