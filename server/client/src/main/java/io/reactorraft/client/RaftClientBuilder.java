package io.reactorraft.client;

import io.reactorraft.client.internal.connection.ClientTls;
import io.reactorraft.client.internal.connection.ClientToken;
import io.reactorraft.client.internal.connection.Dialler;
import io.reactorraft.client.internal.connection.Secrets;
import io.reactorraft.client.internal.connection.ServerList;
import io.reactorraft.coordination.RemoteCoordination;
import io.reactorraft.rsocket.TlsManagers;
import io.reactorraft.rsocket.internal.tls.Reloaded;
import io.reactorraft.spi.internal.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link RaftClient}. An invalid value throws an {@link IllegalArgumentException}. Not thread-safe. */
public final class RaftClientBuilder {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(3);

    /** The lowest {@link #silenceTimeout}. A client sends three keepalives in that time, and servers reject intervals below 100 ms. */
    private static final Duration MIN_SILENCE_TIMEOUT = Duration.ofMillis(300);

    private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    /**
     * By default, the session timeout spans at least this many silence timeouts, so that the client leaves an unresponsive server well
     * before its session expires.
     */
    private static final int SILENCES_IN_A_SESSION = 5;

    /** The maximum length of a namespace or a client id, in characters. */
    private static final int MAX_NAME = 128;

    private final List<HostPort> addresses;
    private String namespace = "default";
    private @Nullable String id;
    private Duration sessionTime = RemoteCoordination.SESSION_TIME;
    private Duration requestTimeout = REQUEST_TIMEOUT;
    private @Nullable Duration silenceTimeout;
    private Reloaded.@Nullable Source<String> token;
    private ClientTls.@Nullable PemFiles files;
    private @Nullable Supplier<TlsManagers> managers;

    RaftClientBuilder(Collection<String> addresses) {
        this.addresses = ServerList.parse(addresses);
    }

    /**
     * Sets the namespace that separates this application's locks, leaderships, maps, instances and jobs from those of
     * other applications. Default: {@code default}.
     */
    public RaftClientBuilder namespace(String name) {
        namespace = requireName("the namespace", name);
        return this;
    }

    /** Sets this instance's unique id in its namespace. Default: {@code $HOSTNAME} plus a random suffix. */
    public RaftClientBuilder id(String name) {
        id = requireName("the id", name);
        return this;
    }

    /**
     * Sets the session timeout, from 5 s to 10 min. After this time without a session heartbeat, the servers release everything that this
     * client holds. Default: 15 s.
     */
    public RaftClientBuilder sessionTime(Duration time) {
        sessionTime = RemoteCoordination.requireSessionTime(time);
        return this;
    }

    /** Sets the total timeout of a request, including retries on other servers. Default: 10 s. */
    public RaftClientBuilder requestTimeout(Duration time) {
        requestTimeout = requireTime("the request timeout", time, Duration.ofMillis(1));
        return this;
    }

    /**
     * Sets how long a server may be unresponsive before the client fails over to another server. Default: 3 s, or a
     * fifth of the session timeout if that is shorter.
     *
     * <p>The network must be fast enough to transfer your largest value within this time, or the client abandons the
     * server.
     */
    public RaftClientBuilder silenceTimeout(Duration time) {
        silenceTimeout = requireTime("the silence timeout", time, MIN_SILENCE_TIMEOUT);
        return this;
    }

    /** Authenticates with the token in the first line of this file. The file may be replaced while the client runs. */
    public RaftClientBuilder tokenFile(Path file) {
        token = ClientToken.of(file);
        return this;
    }

    /** Authenticates with the supplied token. The supplier is called once a second, on a thread that may block. */
    public RaftClientBuilder token(Supplier<String> supplier) {
        token = ClientToken.of(supplier);
        return this;
    }

    /** Enables TLS. Unless {@link #trust} is set, the client uses the JVM's default trust store. */
    public RaftClientBuilder tls() {
        files = files();
        return this;
    }

    /**
     * Enables TLS with keys and CA certificates from memory instead of files. The supplier is called once a second, on
     * a thread that may block. It must return the same object until the keys or certificates change.
     */
    public RaftClientBuilder tls(Supplier<TlsManagers> supplier) {
        managers = supplier;
        return this;
    }

    /** Enables TLS and trusts only the CAs in this PEM file. The file may be replaced while the client runs. */
    public RaftClientBuilder trust(Path authorities) {
        files = files().trusting(authorities);
        return this;
    }

    /** Enables TLS with the client certificate and key in these PEM files, which may be replaced at run time. */
    public RaftClientBuilder certificate(Path certificate, Path key) {
        return certificate(certificate, key, null);
    }

    /**
     * Like {@link #certificate(Path, Path)}, but supports an encrypted key.
     *
     * @param keyPassword a file whose first line is the password, or null if the key is not encrypted
     */
    public RaftClientBuilder certificate(Path certificate, Path key, @Nullable Path keyPassword) {
        files = files().showing(certificate, key, keyPassword);
        return this;
    }

    /** Builds the client, which reads its files and connects when it is first used. */
    public RaftClient build() {
        if (managers != null && files != null && !files.equals(ClientTls.PemFiles.NONE)) {
            throw new IllegalArgumentException("TLS has both files and TlsManagers: give only one of the two");
        }
        Secrets secrets = new Secrets(managers == null ? files : ClientTls.of(managers), token);
        Settings settings = settings();
        return new WiredClient(new Dialler(secrets, settings.silenceTimeout()), settings);
    }

    Settings settings() {
        Duration usualSilence = Collections.min(List.of(SILENCE_TIMEOUT, sessionTime.dividedBy(SILENCES_IN_A_SESSION)));
        return new Settings(
                addresses,
                namespace,
                id == null ? randomId() : id,
                sessionTime,
                requestTimeout,
                Objects.requireNonNullElse(silenceTimeout, usualSilence));
    }

    private ClientTls.PemFiles files() {
        return Objects.requireNonNullElse(files, ClientTls.PemFiles.NONE);
    }

    /** Creates the default client id. Uses {@code $HOSTNAME}, because looking up the machine's name may block. */
    private static String randomId() {
        String host = Objects.requireNonNullElse(System.getenv("HOSTNAME"), "");
        return (host.isBlank() ? "client" : host)
                + "-%08x".formatted(ThreadLocalRandom.current().nextInt());
    }

    private static String requireName(String what, String name) {
        if (name.isBlank() || name.length() > MAX_NAME) {
            throw new IllegalArgumentException(
                    what + " has 1 to " + MAX_NAME + " characters and is not blank, got '" + name + "'");
        }
        return name.strip();
    }

    private static Duration requireTime(String what, Duration time, Duration least) {
        if (time.compareTo(least) < 0 || time.compareTo(MAX_TIMEOUT) > 0) {
            throw new IllegalArgumentException(what + " must be " + least.toMillis() + " ms to 1 h, got " + time);
        }
        return time;
    }
}
