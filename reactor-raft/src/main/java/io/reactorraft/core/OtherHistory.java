package io.reactorraft.core;

/**
 * Proof that acknowledged entries are lost to one of two members: both have committed something at this index, and it is not the same.
 * In a group whose disks forget nothing that cannot be (figure 3, "Leader Completeness" and "State Machine Safety").
 *
 * @param peerId the other member
 * @param index where they differ at the latest
 */
public record OtherHistory(String peerId, long index, Side leader) {

    /** Names the one of the two members that leads, and therefore keeps its history. */
    public enum Side {
        THIS_NODE,
        PEER,
        /** An election showed it. */
        NEITHER
    }
}
