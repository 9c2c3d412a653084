package io.reactorraft.server.http;

import io.reactorraft.server.text.SettingText;
import io.reactorraft.spi.internal.HostPort;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The settings of an HTTP port.
 *
 * @param listen where it listens; port 0 picks a free one
 * @param ownHosts names that requests may be for, besides loopback and the address they came in on
 * @param requestTimeout whatever is not a stream is answered by then
 */
public record HttpSettings(HostPort listen, Set<String> ownHosts, Duration requestTimeout, Limits limits) {

    public HttpSettings(HostPort listen, Set<String> ownHosts, Duration requestTimeout) {
        this(listen, ownHosts, requestTimeout, Limits.DEFAULTS);
    }

    /** The hosts in a list with commas, with or without ports. An {@link IllegalArgumentException} names one that is none. */
    public static Set<String> hosts(String list) {
        Set<String> hosts = new LinkedHashSet<>(QuotedText.split(list, ','));
        for (String host : hosts) {
            if (!HostCheck.isName(host)) {
                throw new IllegalArgumentException(
                        "--http-hosts: '" + host + "' is not the name of a host" + SettingText.remark(host));
            }
        }
        return hosts;
    }

    /**
     * The time limits of an HTTP port.
     *
     * @param idleTimeout a connection without a request is closed after this: later than load balancers close theirs, up to 10
     *     minutes, or they would send requests into connections that we are closing
     * @param keepAlive a stream shows a comment this often, so that nobody on the way takes it for dead
     * @param headTimeout a request's line and headers are here this long after their first byte, or its connection is closed
     */
    public record Limits(Duration idleTimeout, Duration keepAlive, Duration headTimeout) {
        static final Limits DEFAULTS =
                new Limits(Duration.ofSeconds(620), Duration.ofSeconds(15), Duration.ofSeconds(10));
    }
}
