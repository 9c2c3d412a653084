package io.reactorraft.examples.leadership;

import io.reactorraft.testkit.internal.fixtures.NothingBlocks;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the example's own test, and also fails if a reactive thread blocks. */
@Tag("slow")
@Order(1)
@ExtendWith(NothingBlocks.class)
class LeadershipControllerWithBlockHoundTest extends LeadershipControllerTest {}
