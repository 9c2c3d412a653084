/** What all replicas must agree on: the versions of the {@code Rules}, and the {@code Limits} of the state. */
@NullMarked
package io.reactorraft.coordination.internal.rules;

import org.jspecify.annotations.NullMarked;
