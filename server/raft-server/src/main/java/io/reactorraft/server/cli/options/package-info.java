/**
 * The flags that commands share, and the sources of their values. Begin with {@code LayeredDefaults}, which asks the
 * environment and the {@code SettingsFile}. {@code FlagValues} reads each value.
 */
@NullMarked
package io.reactorraft.server.cli.options;

import org.jspecify.annotations.NullMarked;
