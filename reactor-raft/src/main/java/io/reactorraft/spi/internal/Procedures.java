package io.reactorraft.spi.internal;

/**
 * Supplies the instructions that the node's messages give to an operator. The defaults refer to the Java API. A program
 * with its own commands or endpoints can register an implementation for {@link java.util.ServiceLoader}.
 *
 * <p>Each result is shown in parentheses within a message, and must work exactly as written.
 */
public interface Procedures {

    /** Returns the text with which a message tells an operator how to add a member at this address. */
    default String add(String id, String address) {
        return "Membership.add(Member.voter(\"" + id + "\", \"" + address + "\"))";
    }

    /** Returns the text that tells an operator how to let a member rejoin with an empty data directory. */
    default String replace(String id) {
        return "Membership.replace(\"" + id + "\")";
    }

    /** Returns the text that tells an operator how to save the state of a member whose log has diverged from the leader's. */
    default String saveState() {
        return "RaftNode.inspect";
    }

    /** Returns the text that tells an operator how to continue with this member after losing the majority. Its log ends at this index. */
    default String forceNewCluster(String id, long lastIndex) {
        return "build it with forceNewCluster(\"" + id + "\", " + lastIndex + ", ...)";
    }

    /** Returns the text that tells an operator how to bootstrap without a listed address at which no member runs. */
    default String bootstrapWithout(String address) {
        return "SelfManagedGroup.bootstrapWithout(\"" + address + "\")";
    }
}
