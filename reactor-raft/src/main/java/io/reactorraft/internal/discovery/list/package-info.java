/** The list. */
@NullMarked
package io.reactorraft.internal.discovery.list;

import org.jspecify.annotations.NullMarked;
