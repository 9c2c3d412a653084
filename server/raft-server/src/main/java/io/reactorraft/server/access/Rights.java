package io.reactorraft.server.access;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The roles of a caller, each for the keys and names that begin with a prefix. Rights add up, and whatever no prefix covers is denied.
 *
 * @param grants at least one
 */
public record Rights(List<Grant> grants) {

    /** The prefix of every key and name. A role for this prefix also holds for the cluster itself. */
    static final String EVERYTHING = "";

    /**
     * A role for the keys and names that begin with the prefix.
     *
     * @param prefix is empty, or ends with a slash
     * @param coversFolderName whether the role also holds for the one name that is the prefix without its slash
     */
    public record Grant(Role role, String prefix, boolean coversFolderName) {

        Grant(Role role, String prefix) {
            this(role, prefix, false);
        }

        /** The one name that the role covers beside its prefix, or null. */
        public @Nullable String exactName() {
            return coversFolderName ? prefix.substring(0, prefix.length() - 1) : null;
        }

        /** As a prefix, the folder's name is not covered: {@code orders} would reach {@code orders-archive}. */
        private boolean covers(Need need) {
            return role.allows(need.role())
                    && (need.name().startsWith(prefix)
                            || (coversFolderName && !need.isPrefix() && prefix.equals(need.name() + "/")));
        }
    }

    public Rights {
        grants = List.copyOf(grants);
    }

    static Rights everywhere(Role role) {
        return new Rights(List.of(new Grant(role, EVERYTHING)));
    }

    /** Whether the caller has the role for this one name. */
    boolean allow(Role needed, String name) {
        return allow(new Need(needed, name));
    }

    boolean allow(Need need) {
        for (Grant grant : grants) {
            if (grant.covers(need)) {
                return true;
            }
        }
        return false;
    }

    /**
     * What a range or a watch of this prefix reads. Clients follow one key by using it as a prefix. So for the exact name of a grant, that
     * is only what the caller may read of the prefix.
     */
    List<Need> toList(String prefix) {
        List<Need> whole = Need.toReadAll(prefix);
        if (allow(whole.getFirst()) || grants.stream().noneMatch(grant -> prefix.equals(grant.exactName()))) {
            return whole;
        }
        List<Need> parts = new ArrayList<>();
        for (Grant grant : grants) {
            if (grant.prefix().startsWith(prefix)) {
                parts.addAll(Need.toReadAll(grant.prefix()));
                String name = grant.exactName();
                if (name != null) {
                    parts.add(new Need(Role.READ, name));
                }
            }
        }
        return parts;
    }

    public boolean allowEverywhere(Role needed) {
        return allow(needed, EVERYTHING);
    }

    Role highest() {
        return grants.stream().map(Grant::role).max(Comparator.naturalOrder()).orElseThrow();
    }
}
