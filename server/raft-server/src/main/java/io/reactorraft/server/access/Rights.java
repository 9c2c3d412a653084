package io.reactorraft.server.access;

import java.util.Comparator;
import java.util.List;

/**
 * The roles of a caller, each for the keys and names that begin with a prefix. Rights add up, and whatever no prefix covers is denied.
 *
 * @param grants at least one
 */
public record Rights(List<Grant> grants) {

    /** The prefix of every key and name. A role for this prefix also holds for the cluster itself. */
    static final String EVERYTHING = "";

    /** A role for the keys and names that begin with the prefix. */
    public record Grant(Role role, String prefix) {}

    public Rights {
        grants = List.copyOf(grants);
    }

    static Rights everywhere(Role role) {
        return new Rights(List.of(new Grant(role, EVERYTHING)));
    }

    /** Whether the caller has the role for this name, and therefore for every name that begins with it. */
    boolean allow(Role needed, String name) {
        for (Grant grant : grants) {
            if (grant.role().allows(needed) && name.startsWith(grant.prefix())) {
                return true;
            }
        }
        return false;
    }

    public boolean allowEverywhere(Role needed) {
        return allow(needed, EVERYTHING);
    }

    Role highest() {
        return grants.stream().map(Grant::role).max(Comparator.naturalOrder()).orElseThrow();
    }
}
