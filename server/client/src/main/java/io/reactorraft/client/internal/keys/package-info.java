/** The key-value store of the servers. Begin with {@code RemoteKeys}. {@code Writes} numbers each write, and a {@code Watch} resumes. */
@NullMarked
package io.reactorraft.client.internal.keys;

import org.jspecify.annotations.NullMarked;
