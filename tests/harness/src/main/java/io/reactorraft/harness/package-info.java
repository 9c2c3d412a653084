/**
 * The tools that the tests of all modules share: the launcher of JVMs, the browser, the size of campaigns, and the log
 * files. Begin with {@code Java}.
 *
 * <p>Most tests run without the optimizing JIT compiler and the G1 collector, which would double the CPU time of a
 * short run. In the full tier, the test JVMs use Java's defaults. Processes started with {@code Java.quick()} use the
 * reduced settings in every tier.
 *
 * <p>Campaigns need the Debian packages {@code postgresql}, {@code mariadb-server}, {@code chromium}, {@code nginx},
 * {@code prometheus} and {@code libfaketime}, which {@code .ci/run} downloads. Campaigns with network partitions also
 * need root and {@code ip}.
 */
@NullMarked
package io.reactorraft.harness;

import org.jspecify.annotations.NullMarked;
