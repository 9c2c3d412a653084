/** The commands that read, write and watch keys. */
@NullMarked
package io.reactorraft.server.cli.keys;

import org.jspecify.annotations.NullMarked;
