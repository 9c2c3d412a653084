/**
 * Provides an in-memory Raft node for Spring Boot tests, whose leadership the test controls. Begin with
 * {@code AutoConfigureTestRaft}.
 */
@NullMarked
package io.reactorraft.spring.test;

import org.jspecify.annotations.NullMarked;
