package io.reactorraft.examples.hello;

import io.reactorraft.testkit.internal.fixtures.NothingBlocks;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the example's own test, and also fails if a reactive thread blocks. */
@Order(1)
@ExtendWith(NothingBlocks.class)
class HelloLeadershipWithBlockHoundTest extends HelloLeadershipTest {}
