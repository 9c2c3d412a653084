package io.reactorraft.core;

/**
 * The leader and the role of a node, which are reported but need not survive a restart.
 *
 * @param leaderId whom this node believes to lead its term; empty: nobody
 */
public record SoftState(String leaderId, RaftRole role) {}
