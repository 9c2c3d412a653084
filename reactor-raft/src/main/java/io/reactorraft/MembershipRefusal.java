package io.reactorraft;

/** The reasons for rejecting a membership change, grouped by what the caller can do about them. */
public enum MembershipRefusal {
    /** Too few of the remaining voters are reachable. Bring members back online or add members first. */
    QUORUM_AT_RISK,
    /** The member id or its data directory was used before. Choose another id, or replace the member. */
    ID_USED,
    /** The member cannot be reached at its address: start it, or correct the address. */
    UNREACHABLE,
    /** No member has this id. */
    NOT_A_MEMBER,
    /** The change conflicts with the current state of the group. The message gives the details. */
    REFUSED
}
