/** The servers as the backend of locks, jobs and maps, within one {@code Namespace}. Begin with {@code RemoteBackend}. */
@NullMarked
package io.reactorraft.client.internal.coordination;

import org.jspecify.annotations.NullMarked;
