package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.coordination.Election;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The elections for named leaderships, as in {@code @LeaderOnly("invoices")}. The bean exists only if the group has the
 * coordination's part.
 *
 * @param instance supplies the id of this instance
 */
public record NamedLeaderships(Function<String, Election> elections, Supplier<String> instance) {}
