/** Optional state machine interfaces that make upgrades of an application safer. */
@NullMarked
package io.reactorraft.evolution;

import org.jspecify.annotations.NullMarked;
