package io.reactorraft.server.cli.offline;

import io.netty.util.NetUtil;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.serve.ServeSettings;
import io.reactorraft.server.text.Addresses;
import io.reactorraft.server.text.SettingText;
import io.reactorraft.spi.internal.HostPort;
import java.net.IDN;
import java.util.List;

/**
 * A member that is to get a certificate.
 *
 * @param address where other members reach it
 * @param names further ones of its machine
 */
record CertifiedMember(String id, HostPort address, List<String> names) {

    /** So much higher is the port for HTTP, and so much higher again that for RSocket. */
    private static final int CLIENTS = 1000;

    private static final int MAX_PORT = HostPort.MAX_PORT - CLIENTS;

    /** Reads {@code ID=HOST[:PORT][,NAME...]}; an {@link IllegalArgumentException} shows what cannot be read. */
    static CertifiedMember parse(String text, int defaultPort) {
        int equals = text.indexOf('=');
        if (equals < 1) {
            throw SettingText.refused(text, "is not ID=HOST[:PORT][,NAME...]");
        }
        String id = SettingText.clean(text.substring(0, equals));
        ServeSettings.requireId("the id", id);
        requireName(id);
        List<String> hosts = FlagValues.list(text.substring(equals + 1)).stream()
                .map(SettingText::plain)
                .toList();
        String first = hosts.get(0);
        boolean hasPort = first.matches("(\\[.*]|[^:]*):[0-9]+");
        String bare = first.matches("\\[.*]") ? first.substring(1, first.length() - 1) : first;
        HostPort address = hasPort
                ? Addresses.parse(first)
                : Addresses.parse((NetUtil.isValidIpV6Address(bare) ? "[" + bare + "]" : bare) + ":" + defaultPort);
        requireName(address.host());
        if (address.isUnreachable() || address.port() > MAX_PORT) {
            throw new IllegalArgumentException("nobody can connect to " + address
                    + ": give the host at which others reach the member, and a port up to " + MAX_PORT);
        }
        List<String> names = hosts.subList(1, hosts.size());
        for (String name : names) {
            // A certificate may have wildcards, although no address has them.
            String objection = HostPort.objectionTo(new HostPort(name.replace('*', 'x'), defaultPort).toString());
            if (objection != null) {
                throw new IllegalArgumentException("'" + SettingText.shown(name) + "' is no host: " + objection);
            }
            requireName(name);
        }
        return new CertifiedMember(id, address, List.copyOf(names));
    }

    /** Refuses what no certificate can hold, before any file is written. */
    private static void requireName(String name) {
        try {
            IDN.toASCII(name);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException("'" + SettingText.shown(name) + "' cannot stand in a certificate: "
                    + SettingText.shown(String.valueOf(malformed.getMessage())));
        }
    }

    HostPort http() {
        return address.withPort(address.port() + CLIENTS);
    }

    /** Below the port for members if there is no room above. */
    HostPort rsocket() {
        int above = http().port() + CLIENTS;
        return address.withPort(above <= HostPort.MAX_PORT ? above : address.port() - CLIENTS);
    }
}
