/**
 * Gives Spring Integration a {@code GroupLockRegistry}, a {@code RoleLeadership} for each role, and its own events of
 * leadership. Begin with {@code GroupLockRegistry}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.integration;

import org.jspecify.annotations.NullMarked;
