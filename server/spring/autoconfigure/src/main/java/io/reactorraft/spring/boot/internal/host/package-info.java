/** What the application brings along: the versions of its libraries, their logs and configurations, and its tests. */
@NullMarked
package io.reactorraft.spring.boot.internal.host;

import org.jspecify.annotations.NullMarked;
