package io.reactorraft.spi;

/**
 * Supplies the instructions that the node's messages give to an operator. The defaults name calls of the API. A program
 * that has commands or routes for them gives its own words, as a service that {@link java.util.ServiceLoader} finds.
 *
 * <p>Each answer is a phrase that stands in parentheses, and works as it is written.
 */
public interface Procedures {

    /** How to add a member at this address. */
    default String add(String id, String address) {
        return "Membership.add(Member.voter(\"" + id + "\", \"" + address + "\"))";
    }

    /** How to have the group expect a member with an empty data directory. */
    default String replace(String id) {
        return "Membership.replace(\"" + id + "\")";
    }

    /** How to save the state of a member that is quarantined. */
    default String saveState() {
        return "RaftNode.inspect";
    }

    /** How to have this member go on alone, whose log ends at this index. */
    default String forceNewCluster(String id, long lastIndex) {
        return "build it with forceNewCluster(\"" + id + "\", " + lastIndex + ", ...)";
    }

    /** How to stop waiting for a listed address at which no member runs. */
    default String bootstrapWithout(String address) {
        return "SelfManagedGroup.bootstrapWithout(\"" + address + "\")";
    }
}
