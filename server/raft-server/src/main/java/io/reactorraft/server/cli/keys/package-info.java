/** The commands that read, write and watch keys. Begin with {@code PutCommand}. */
@NullMarked
package io.reactorraft.server.cli.keys;

import org.jspecify.annotations.NullMarked;
