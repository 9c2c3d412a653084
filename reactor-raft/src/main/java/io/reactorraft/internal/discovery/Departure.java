package io.reactorraft.internal.discovery;

import io.reactorraft.proto.GroupOrigin;
import org.jspecify.annotations.Nullable;

/**
 * Why a membership ends.
 *
 * @param reason follows the name of the member in a log line
 * @param yieldsTo the younger group that was met; null: none
 */
public record Departure(String reason, @Nullable GroupOrigin yieldsTo) {}
