/**
 * Flags that commands share, and where values come from. {@code LayeredDefaults} asks the environment and the {@code SettingsFile},
 * and {@code FlagValues} reads each value.
 */
@NullMarked
package io.reactorraft.server.cli.options;

import org.jspecify.annotations.NullMarked;
