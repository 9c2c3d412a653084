package io.reactorraft.internal.directory;

import io.reactorraft.proto.Member;
import io.reactorraft.spi.internal.Procedures;
import java.util.ServiceLoader;

/** Supplies the advice in messages, in the words of the program that runs the node: see {@link Procedures}. */
public final class Advice {
    private static volatile Procedures procedures = new Procedures() {};
    private static volatile boolean isLoaded;

    private Advice() {}

    /** Looks for the program's words. That reads the class path, so it happens when the first node is built. */
    public static void load() {
        if (!isLoaded) {
            ServiceLoader.load(Procedures.class, Advice.class.getClassLoader())
                    .findFirst()
                    .ifPresent(found -> procedures = found);
            isLoaded = true;
        }
    }

    /** How to have a member back that was removed, at the address that it shows. */
    public static String add(Member member) {
        return procedures.add(member.getId(), member.getAddressesCount() == 0 ? "HOST:PORT" : member.getAddresses(0));
    }

    /** How to save the state of a member that is quarantined. */
    public static String save() {
        return procedures.saveState();
    }

    /** How to have the group expect a member with an empty data directory. */
    public static String replace(String id) {
        return procedures.replace(id);
    }

    /** How to stop waiting for a listed address at which no member runs. */
    public static String bootstrapWithout(String address) {
        return procedures.bootstrapWithout(address);
    }

    /** How to have a survivor go on alone. */
    public static String forceNewCluster(String id, long lastIndex) {
        return procedures.forceNewCluster(id, lastIndex);
    }
}
