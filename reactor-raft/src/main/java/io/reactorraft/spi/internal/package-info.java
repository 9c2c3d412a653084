/** What the engine shares with this project's own transport, log, client, starter and server: addresses, threads and advice. */
@NullMarked
package io.reactorraft.spi.internal;

import org.jspecify.annotations.NullMarked;
