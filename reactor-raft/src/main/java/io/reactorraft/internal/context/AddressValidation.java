package io.reactorraft.internal.context;

import io.reactorraft.Member;
import io.reactorraft.spi.SettingRefusedException;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.internal.HostPort;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the addresses of a node's builder that can never work, and refuses them if the transport {@linkplain Transport#dialsHosts dials
 * hosts}. Any other transport gives its own meaning to an address.
 *
 * <p>A fixed member with existing data still starts with such an address if it can open its port. It logs a warning,
 * and the group keeps its previous address. A server tolerates only those addresses of {@code --initial-cluster} that
 * its data directory already contains.
 */
public final class AddressValidation {
    private static final Logger LOG = LoggerFactory.getLogger(AddressValidation.class);

    private final List<SettingRefusedException> refusals = new ArrayList<>();

    private AddressValidation() {}

    public static void check(NodeSettings node, Transport transport) {
        check(node, transport, () -> hasData(node.dataDir()));
    }

    /**
     * Checks a node with fixed members. A node that has run before only warns, unless it cannot listen. Releases up to 0.6 accepted such
     * addresses, a group may run well without using one, and an upgrade must not stop that group.
     */
    public static void check(NodeSettings node, Transport transport, BooleanSupplier hasRun) {
        if (!transport.dialsHosts()) {
            return;
        }
        AddressValidation typed = new AddressValidation();
        for (Member member : node.members()) {
            typed.add(
                    "members",
                    "the address of member '" + member.id() + "'",
                    member.address(),
                    !member.id().equals(node.id()));
        }
        typed.add("address", "the address of this node", node.self().address(), false);
        node.seeds().forEach(seed -> typed.add("join", "an address to join", seed, true));
        boolean canListen = HostPort.objectionTo(node.listen()) == null;
        if (!node.listen().equals(node.self().address()) && !canListen) {
            typed.refusals.clear();
            typed.add("listen", "the address to listen on", node.listen(), false);
        }
        if (!typed.refusals.isEmpty() && !(canListen && hasRun.getAsBoolean())) {
            throw typed.refusals.get(0);
        }
        typed.refusals.forEach(
                each -> LOG.warn("{} starts with an address that can never work: {}", node.logPrefix(), each.reason()));
    }

    /** Checks a node with discovery. Returns the factory to use from now on, since the check may have made the first transport. */
    public static Supplier<? extends Transport> check(
            @Nullable String address, @Nullable String listen, Supplier<? extends Transport> transports) {
        AddressValidation typed = new AddressValidation();
        typed.add("address", "the address of this node", address, false);
        typed.add("listen", "the address to listen on", listen, false);
        if (typed.refusals.isEmpty()) {
            return transports;
        }
        Transport first = transports.get();
        if (first.dialsHosts()) {
            throw typed.refusals.get(0);
        }
        AtomicReference<@Nullable Transport> unused = new AtomicReference<>(first);
        return () -> Objects.requireNonNullElseGet(unused.getAndSet(null), transports);
    }

    /** A node's own address is not dialled in a group of one, so it may have port 0. */
    private void add(String setting, String what, @Nullable String address, boolean isDialled) {
        if (address == null) {
            return;
        }
        String objection = isDialled ? HostPort.objectionToDialling(address) : HostPort.objectionTo(address);
        if (objection != null) {
            refusals.add(new SettingRefusedException(
                    setting, what + " must be host:port, got '" + address + "': " + objection));
        }
    }

    /** Whether a node has run in this directory. A new volume has {@code lost+found}, or hidden files. */
    public static boolean hasData(Path dataDir) {
        String[] names = new File(dataDir.toString()).list();
        return names != null && Stream.of(names).anyMatch(name -> !name.startsWith(".") && !name.equals("lost+found"));
    }
}
