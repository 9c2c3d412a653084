/**
 * A reactive client of {@code raft-server}, over RSocket. Begin with {@link io.reactorraft.client.RaftClient}. A semicolon separates public
 * types from hidden classes. Each group uses only the groups below it.
 *
 * <pre>
 *   the entry              RaftClient, RaftClientBuilder; WiredClient, Settings
 *   the coordination       RemoteBackend, RemoteMaps, Namespace
 *   keys                   Keys, KeyValue, Change, Written, RevisionUnavailableException; RemoteKeys, Watch, Writes, Writer
 *   tries and their end    Calls, Call, Admission, UploadWindow
 *   which server           ClusterLeadership, ClientStatus; Connections, Search, KnownServers, OwnCluster, ClusterView, History
 *   one connection         Network, Dialler, HostNames, KeepAlive, WireErrors, Connection, Failure, Document, ServerAddress
 *   TLS and tokens         Secrets, ClientTls, ClientToken, Entropy
 * </pre>
 *
 * <p>Each client stays on one thread of Netty, {@code raft-client-…}, which carries its socket and its timers. Subscribers run on
 * {@code raft-callback}.
 */
@NullMarked
package io.reactorraft.client;

import org.jspecify.annotations.NullMarked;
