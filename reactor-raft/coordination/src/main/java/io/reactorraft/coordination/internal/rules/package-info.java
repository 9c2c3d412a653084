/**
 * The versions and limits on which all replicas must agree. Begin with {@code Rules}. {@code Limits} bounds the state.
 */
@NullMarked
package io.reactorraft.coordination.internal.rules;

import org.jspecify.annotations.NullMarked;
