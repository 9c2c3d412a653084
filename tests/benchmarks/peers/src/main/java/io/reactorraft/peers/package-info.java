/** Other systems, each behind the interface of the benchmarks. All listen on the loopback address. */
@NullMarked
package io.reactorraft.peers;

import org.jspecify.annotations.NullMarked;
