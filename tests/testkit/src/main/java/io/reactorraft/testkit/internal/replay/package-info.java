/**
 * Finds the mistakes of a state machine by applying logs to it without a cluster: again ({@code Rehearsal}), under other clocks and orders
 * ({@code JvmCheck}), and beside another release ({@code UpgradeCheck}).
 */
@NullMarked
package io.reactorraft.testkit.internal.replay;

import org.jspecify.annotations.NullMarked;
