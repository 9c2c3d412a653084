package io.reactorraft.server.rsocket;

import io.reactorraft.server.access.Permit;
import io.reactorraft.server.rsocket.MetadataFormat.Metadata;

/** A request that was let in. Its route says how the data is read. */
@SuppressWarnings("ArrayRecordComponent") // only its route reads the data, and nobody compares calls
record Call(Route route, Metadata metadata, Permit permit, byte[] data) {}
