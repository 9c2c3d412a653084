/** Durations, sizes, addresses and files, as people type and save them. Begin with {@code Durations}. */
@NullMarked
package io.reactorraft.server.text;

import org.jspecify.annotations.NullMarked;
