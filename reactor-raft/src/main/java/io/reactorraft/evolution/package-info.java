/** Optional interfaces of a state machine, which make the next release of an application safer. */
@NullMarked
package io.reactorraft.evolution;

import org.jspecify.annotations.NullMarked;
