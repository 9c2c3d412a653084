/** Sends a node's streams to browsers as server-sent events. Requires {@code spring-web}. */
@NullMarked
package io.reactorraft.spring.web;

import org.jspecify.annotations.NullMarked;
