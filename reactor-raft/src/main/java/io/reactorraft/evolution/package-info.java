/** Optional state machine interfaces that make rolling upgrades of an application safer. */
@NullMarked
package io.reactorraft.evolution;

import org.jspecify.annotations.NullMarked;
