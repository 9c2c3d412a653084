package io.reactorraft;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The status of a group's lease and saved state in its {@linkplain Discovery#inStore store}. A follower knows what its
 * leader has said.
 *
 * @param hasLease whether the group of this instance may serve
 * @param savedAt when the saved state was captured; null: there is none, or this instance does not know of it
 * @param savedBytes the size of the saved state
 * @param unsavedFor for how long the group has had changes that the saved state lacks. A crash of all instances loses them
 */
public record StoreStatus(boolean hasLease, @Nullable Instant savedAt, long savedBytes, Duration unsavedFor) {}
