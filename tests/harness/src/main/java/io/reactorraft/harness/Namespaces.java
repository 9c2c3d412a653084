package io.reactorraft.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Network namespaces in place of machines, each with an address of its own, joined by a bridge in one more. They reach each other
 * and nothing else. Needs root, and {@code ip}; where one is missing, the test is skipped.
 */
public final class Namespaces implements AutoCloseable {

    private static final String NOWHERE = "02:00:00:00:00:99";

    private final String prefix = "rr" + ProcessHandle.current().pid() + "-";
    private final List<String> made = new ArrayList<>();
    private final Map<String, String> addresses;

    /** A namespace for each name, with its address in a network of 24 bits. */
    public Namespaces(Map<String, String> addresses) {
        this.addresses = Map.copyOf(addresses);
        try {
            add("hub");
            ip("-n", prefix + "hub", "link", "add", "br0", "type", "bridge");
            ip("-n", prefix + "hub", "link", "set", "br0", "up");
            addresses.forEach(this::join);
        } catch (IllegalStateException cannot) {
            close();
            assumeTrue(false, "this machine makes no network namespaces: " + cannot.getMessage());
        }
    }

    private void add(String name) {
        ip("netns", "add", prefix + name);
        made.add(name);
    }

    private void join(String name, String address) {
        add(name);
        ip("-n", prefix + "hub", "link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", prefix + name);
        ip("-n", prefix + "hub", "link", "set", name, "master", "br0", "up");
        ip("-n", prefix + name, "address", "add", address + "/24", "dev", "eth0");
        ip("-n", prefix + name, "link", "set", "eth0", "up");
        ip("-n", prefix + name, "link", "set", "lo", "up");
    }

    /** The command as it is run there; its process is that of the command. */
    public List<String> in(String name, List<String> command) {
        List<String> all = new ArrayList<>(List.of("ip", "netns", "exec", prefix + name));
        all.addAll(command);
        return all;
    }

    public String address(String name) {
        return Objects.requireNonNull(addresses.get(name), name);
    }

    /** Nothing that one sends arrives at the other. The sender gets a wrong hardware address, so nobody is told, as with a broken wire. */
    public void cut(String from, String to) {
        ip("-n", prefix + from, "neigh", "replace", address(to), "lladdr", NOWHERE, "dev", "eth0", "nud", "permanent");
    }

    /** Undoes {@link #cut}. */
    public void mend(String from, String to) {
        ip("-n", prefix + from, "neigh", "del", address(to), "dev", "eth0");
    }

    private static void ip(String... arguments) {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(String.join(" ", command) + ": " + said.strip());
            }
        } catch (IOException none) {
            throw new IllegalStateException(none.getMessage(), none);
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    @Override
    public void close() {
        for (String name : made) {
            ip("netns", "delete", prefix + name);
        }
        made.clear();
    }
}
