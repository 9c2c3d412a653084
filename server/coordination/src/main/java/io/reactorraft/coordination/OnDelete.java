package io.reactorraft.coordination;

/** What a {@linkplain SharedMap#register registration} does when somebody deletes its key. It logs a warning in both cases. */
public enum OnDelete {
    /** Leaves the key absent until the instance's next session. So an operator can take an instance off a list. */
    LEAVE,

    /** Puts the key back, unless somebody else has put it since. */
    PUT_BACK
}
