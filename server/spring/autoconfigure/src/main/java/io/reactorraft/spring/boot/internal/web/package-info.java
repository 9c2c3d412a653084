/** Lets a {@code @LeaderOnly} handler of WebFlux or MVC refuse a request that it has not carried out. Begin with {@code GuardedHandlers}. */
@NullMarked
package io.reactorraft.spring.boot.internal.web;

import org.jspecify.annotations.NullMarked;
