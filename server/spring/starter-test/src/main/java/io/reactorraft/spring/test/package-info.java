/**
 * For the tests of Spring Boot applications: a Raft node in memory, whose leadership the test decides. Begin with
 * {@code AutoConfigureTestRaft}.
 */
@NullMarked
package io.reactorraft.spring.test;

import org.jspecify.annotations.NullMarked;
