/**
 * The commands that show and change a running cluster: status, members, leadership, settings, snapshots and backups.
 * Begin with {@code StatusCommand}.
 */
@NullMarked
package io.reactorraft.server.cli.cluster;

import org.jspecify.annotations.NullMarked;
