package io.reactorraft.rsocket.internal.network;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Infers from connection events that a peer's process has ended. The process counts as ended if no connection is open in either direction
 * and an attempt to connect is refused, or is closed before the handshake is answered. It also counts as ended if a process with another
 * boot id (a random id for each process start) responds or connects.
 *
 * <p>The method for each event returns whether the end should be reported. That happens once for each time that the peer was connected.
 * Only the transport's control loop (a single thread) uses this class.
 */
public final class PeerProcess {

    private @Nullable ByteString boot;
    private boolean reached;
    private boolean reaches;
    private boolean nobody;

    /** Records that the outbound connection is open. */
    public boolean connected(ByteString bootId) {
        reached = true;
        return met(bootId);
    }

    /** Records that the inbound connection is open. */
    public boolean arrived(ByteString bootId) {
        reaches = true;
        return met(bootId);
    }

    private boolean met(ByteString bootId) {
        boolean another = boot != null && !boot.equals(bootId);
        boot = bootId;
        nobody = false;
        return another;
    }

    /** Records that the outbound connection has closed. */
    public boolean disconnected() {
        reached = false;
        return judge();
    }

    /** Records that the inbound connection has closed. */
    public boolean left() {
        reaches = false;
        return judge();
    }

    /** Records a failed dial. {@code nobodyThere} is true if the connection was refused, or closed before the handshake response. */
    public boolean missed(boolean nobodyThere) {
        nobody = nobodyThere;
        return judge();
    }

    /** Whether both connections are lost, and it is not yet known whether the process has ended. */
    public boolean isInDoubt() {
        return boot != null && !reached && !reaches && !nobody;
    }

    private boolean judge() {
        boolean gone = boot != null && !reached && !reaches && nobody;
        if (gone) {
            boot = null;
        }
        return gone;
    }
}
