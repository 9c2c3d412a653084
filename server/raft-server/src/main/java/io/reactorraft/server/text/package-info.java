/** Durations, sizes, addresses and files, as people type and save them. */
@NullMarked
package io.reactorraft.server.text;

import org.jspecify.annotations.NullMarked;
