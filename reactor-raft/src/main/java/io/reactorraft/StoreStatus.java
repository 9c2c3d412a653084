package io.reactorraft;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The status of a group's lease and saved state in its {@linkplain Discovery#inStore discovery database}. The lease is the time-limited
 * right to serve requests, which the leader renews there. A follower shows what its leader last reported.
 *
 * @param hasLease whether this instance's group holds the lease that allows it to serve requests
 * @param savedAt when the saved state was captured, or null if this instance knows of no saved state
 * @param savedBytes the size of the saved state
 */
public record StoreStatus(boolean hasLease, @Nullable Instant savedAt, long savedBytes) {}
