/** The record. */
@NullMarked
package io.reactorraft.internal.discovery.record;

import org.jspecify.annotations.NullMarked;
