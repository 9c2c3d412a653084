package io.reactorraft.core;

/** The reason why a change does not fit a configuration. Every member ignores such a change in the same way. */
public enum ChangeObjection {
    /** The change names a transition or a step that this release does not know. */
    UNKNOWN_KIND,
    /** The change ends a joint phase, and there is none. */
    NOT_JOINT,
    /** The change begins a joint phase during another one. */
    ALREADY_JOINT,
    /** The change is a direct one, and comes during a joint phase. */
    DIRECT_WHILE_JOINT,
    /** The change begins a joint phase, and there are no voters for the old side. */
    NO_OLD_SIDE,
    /** No voter would remain. */
    NO_VOTER_LEFT,
    /** The change is a direct one, and gives or takes more than one vote. */
    SEVERAL_VOTERS
}
