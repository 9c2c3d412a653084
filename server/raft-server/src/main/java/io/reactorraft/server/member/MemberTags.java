package io.reactorraft.server.member;

import io.reactorraft.Member;
import io.reactorraft.server.backup.Predecessor;
import io.reactorraft.spi.internal.HostPort;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The tags with which a member describes itself to the other members. They pass its addresses on to clients. */
final class MemberTags {

    /** A member with the tag {@code reactor-raft.exclusive} refuses a newcomer without that tag, and tells it the value. */
    private static final String NOT_FOR_APPLICATIONS =
            "this is a cluster of raft-server, and an application cannot be its member."
                    + " Use reactor-raft-client with the servers' RSocket addresses, in Spring with reactor-raft.servers";

    private MemberTags() {}

    /** The two addresses have the ports that were bound. */
    static Map<String, String> of(ServerConfig config, HostPort http, @Nullable HostPort rsocket) {
        Map<String, String> tags = new TreeMap<>(Map.of("reactor-raft.exclusive", NOT_FOR_APPLICATIONS));
        HostPort httpAddress = config.httpAdvertise() == null ? http : config.httpAdvertise();
        if (!httpAddress.isWildcard()) {
            tags.put("http", (config.ports().security().clients() == null ? "http://" : "https://") + httpAddress);
        }
        if (rsocket != null) {
            tags.put("rsocket", rsocketAddress(config, rsocket).toString());
        }
        tags.putAll(Predecessor.tags(config.dataDir()));
        return tags;
    }

    /** Clients reach both ports under one name, which the certificate has. */
    private static HostPort rsocketAddress(ServerConfig config, HostPort bound) {
        HostPort advertise = config.ports().rsocketAdvertise();
        if (advertise != null) {
            return advertise;
        }
        if (!bound.isWildcard()) {
            return bound;
        }
        HostPort http = config.httpAdvertise();
        return (http == null ? peerAddress(config) : http).withPort(bound.port());
    }

    private static HostPort peerAddress(ServerConfig config) {
        if (config.peerAdvertise() != null) {
            return config.peerAdvertise();
        }
        return config.initialCluster().stream()
                .filter(member -> member.id().equals(config.id()))
                .map(Member::address)
                .map(HostPort::split)
                .findFirst()
                .orElse(config.peerListen());
    }
}
