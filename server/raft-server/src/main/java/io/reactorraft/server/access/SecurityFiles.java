package io.reactorraft.server.access;

import io.reactorraft.rsocket.TlsFiles;
import io.reactorraft.rsocket.internal.tls.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The files that guard a server's ports. All of them may be replaced while it runs.
 *
 * @param peers what members prove to each other who they are with; null: they speak plain text
 * @param clients what the server shows to clients; null: they speak plain text
 * @param tokens who may come in, and what each may do; null: everybody may do everything
 * @param optional what clients and peers may do without, though there are files for it
 */
public record SecurityFiles(
        @Nullable TlsFiles peers,
        @Nullable ClientTls clients,
        @Nullable Path tokens,
        Set<Waiver> optional) {

    public SecurityFiles {
        optional = Set.copyOf(optional);
    }

    /** Everything is open, as it may be on loopback. */
    public static final SecurityFiles NONE = new SecurityFiles(null, null, null, Set.of());

    /**
     * Reads all files as a server would, and may block. Fails if the server, or those that connect to it, would not accept the files.
     *
     * @return warnings about lines of tokens that may grant less than their author meant
     */
    public List<String> check() throws IOException {
        if (peers != null) {
            Credentials.read(peers).requireValid();
        }
        if (clients != null) {
            ServerTls.context(clients);
            clients.credentials().requireValid();
        }
        return tokens == null ? List.of() : Tokens.read(tokens).warnings();
    }

    /**
     * The TLS files for the server's client ports.
     *
     * @param certificate with the chain that leads to an authority
     * @param keyPassword a file with the password of the key; null: it is not encrypted
     * @param authorities who may vouch for clients that show a certificate; null: none may
     */
    public record ClientTls(
            Path certificate,
            Path key,
            @Nullable Path keyPassword,
            @Nullable Path authorities) {

        /** Reads the certificate and its key; may block. */
        Credentials credentials() throws IOException {
            return Credentials.read(certificate, key, keyPassword);
        }
    }

    /** A protection that may be waived, permanently or while a cluster and its clients are migrated. */
    public enum Waiver {
        /** Peers may speak plain text. */
        PEER,
        /** Clients may speak plain text. */
        HTTP,
        /** Clients may come without a token, and do everything then. */
        TOKENS
    }
}
