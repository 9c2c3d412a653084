/** The properties under {@code reactor-raft}, as Spring binds them. */
@NullMarked
package io.reactorraft.spring.boot.internal.properties;

import org.jspecify.annotations.NullMarked;
