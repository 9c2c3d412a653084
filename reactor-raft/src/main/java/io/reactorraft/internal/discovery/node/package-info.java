/** The node. */
@NullMarked
package io.reactorraft.internal.discovery.node;

import org.jspecify.annotations.NullMarked;
