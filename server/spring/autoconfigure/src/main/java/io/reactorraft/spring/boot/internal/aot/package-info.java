/** Checks at startup that the properties still fit the beans that ahead-of-time processing has chosen. */
@NullMarked
package io.reactorraft.spring.boot.internal.aot;

import org.jspecify.annotations.NullMarked;
