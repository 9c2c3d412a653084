package io.reactorraft.rsocket.internal.network;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Infers from connection events that a peer's process has ended. The process counts as ended if no connection is open
 * in either direction and an attempt to connect is refused, or is closed before the handshake is answered. It also
 * counts as ended if a process with another boot id answers or calls.
 *
 * <p>The method for each event returns whether the end should be reported. That happens once for each time that the
 * peer was connected. Only the control loop uses this class.
 */
public final class PeerProcess {

    private @Nullable ByteString boot;
    private boolean reached;
    private boolean reaches;
    private boolean nobody;

    /** Our connection to it stands. */
    public boolean connected(ByteString bootId) {
        reached = true;
        return met(bootId);
    }

    /** Its connection to us stands. */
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

    /** Our connection to it is gone. */
    public boolean disconnected() {
        reached = false;
        return judge();
    }

    /** Its connection to us is gone. */
    public boolean left() {
        reaches = false;
        return judge();
    }

    /** We dialled it, in vain; {@code nobodyThere} says whether somebody said that there is nobody. */
    public boolean missed(boolean nobodyThere) {
        nobody = nobodyThere;
        return judge();
    }

    /** Whether it was connected, is not any more, and nobody knows yet why. */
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
