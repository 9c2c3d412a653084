package io.reactorraft.internal.peers;

import io.reactorraft.internal.directory.MemberDirectory;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the signs that a member of a self-managing group will not come back: its address is not listed, or another
 * instance answers there. Neither is proof by itself, since lists and answers may be old. A member is <i>gone</i> if it
 * is silent, too.
 *
 * <p><b>Threads.</b> Any.
 */
public final class GoneMembers {
    private final MemberDirectory directory;
    private final Set<String> displaced = ConcurrentHashMap.newKeySet(); // ids of members
    private volatile @Nullable Set<String> listed;

    GoneMembers(MemberDirectory directory) {
        this.directory = directory;
    }

    /** These addresses are listed now. */
    public void listed(Set<String> addresses) {
        listed = Set.copyOf(addresses);
    }

    /** The instance at this address has this id. */
    public void answeredAt(String address, String id) {
        directory.roster().all().stream()
                .filter(member -> member.getAddressesList().contains(address)
                        && !member.getId().equals(id))
                .forEach(member -> displaced(member.getId()));
    }

    /** Another instance answers at this member's address. */
    void displaced(String id) {
        displaced.add(id);
        displaced.retainAll(directory.roster().members().keySet());
    }

    /** The member itself was heard. */
    void heard(String id) {
        displaced.remove(id);
    }

    /** Whether another instance has answered at the member's address since the member was last heard. */
    public boolean isDisplaced(String id) {
        return displaced.contains(id);
    }

    /** Whether the latest list lacks this address. Before the first list, no address is unlisted. */
    public boolean isUnlisted(String address) {
        Set<String> latest = listed;
        return latest != null && !latest.contains(address);
    }
}
