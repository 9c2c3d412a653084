package io.reactorraft.server.cli.serve;

import io.reactorraft.Member;
import io.reactorraft.rsocket.TlsFiles;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.access.SecurityFiles.ClientTls;
import io.reactorraft.server.access.SecurityFiles.Waiver;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.options.SecurityOptions;
import io.reactorraft.server.text.Addresses;
import io.reactorraft.server.text.EnumNames;
import io.reactorraft.server.text.SettingText;
import io.reactorraft.spi.internal.HostPort;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the ports which other machines can reach are protected. Beyond loopback peers need TLS, and clients TLS
 * and tokens, unless {@code --insecure} waives it. A refusal says how to make what is missing. May resolve host names,
 * so it may block.
 */
final class ExposureCheck {

    private final ServeOptions options;
    private final SecurityOptions files;
    private final List<Member> members;

    private ExposureCheck(ServeOptions options, List<Member> members) {
        this.options = options;
        this.files = options.security;
        this.members = members;
    }

    /** The files, where they are enough; else an {@link IllegalArgumentException} says what is missing, in one line. */
    static SecurityFiles check(ServeOptions options, HostPort peerListen, List<Member> members) {
        return new ExposureCheck(options, members).files(peerListen);
    }

    private SecurityFiles files(HostPort peerListen) {
        Set<Waiver> waivers = waivers("--insecure", options.insecure);
        Set<Waiver> optional = waivers("--transition", files.transition);
        TlsFiles peers = peers();
        ClientTls clients = clients();
        Path tokens = files.tokens;
        if (peers == null && !waivers.contains(Waiver.PEER)) {
            String needed = "peers need TLS there. " + making(peerListen)
                    + " makes the files for --peer-tls-cert, --peer-tls-key and --peer-tls-ca; --insecure=peer goes without";
            refuseBeyondLoopback("--peer-listen", peerListen, needed);
            refuseBeyondLoopback("--peer-advertise", options.peerAdvertise, needed);
            members.forEach(
                    member -> refuseBeyondLoopback("--initial-cluster", HostPort.split(member.address()), needed));
        }
        boolean needsTls = clients == null && !waivers.contains(Waiver.HTTP);
        boolean needsTokens = tokens == null && !waivers.contains(Waiver.TOKENS);
        if (needsTls || needsTokens) {
            String missing = clients != null
                    ? "--http-tokens; --insecure=tokens"
                    : tokens != null
                            ? "--http-tls-cert, --http-tls-key; --insecure=http"
                            : "--http-tls-cert, --http-tls-key and --http-tokens; --insecure=http,tokens";
            String needed = "clients need TLS and tokens there. " + making(peerListen) + " makes the files for "
                    + missing + " goes without";
            refuseBeyondLoopback("--http-listen", options.httpListen, needed);
            refuseBeyondLoopback("--http-advertise", options.httpAdvertise, needed);
            refuseBeyondLoopback("--rsocket-listen", options.rsocketListen, needed);
        }
        return new SecurityFiles(peers, clients, tokens, optional);
    }

    /** Reads {@code peer,http,tokens}; {@code true} and {@code false} are all and nothing. */
    private static Set<Waiver> waivers(String flag, String text) {
        if (SettingText.clean(text).isEmpty() || FlagValues.isNo(text)) {
            return EnumSet.noneOf(Waiver.class);
        }
        if (FlagValues.isYes(text)) {
            return EnumSet.allOf(Waiver.class);
        }
        Set<Waiver> waivers = EnumSet.noneOf(Waiver.class);
        for (String part : FlagValues.list(text)) {
            Waiver waiver = EnumNames.find(Waiver.class, SettingText.word(part));
            if (waiver == null) {
                throw new IllegalArgumentException(
                        flag + ": '" + part + "' is not peer, http or tokens" + SettingText.remark(part));
            }
            waivers.add(waiver);
        }
        return waivers;
    }

    private @Nullable TlsFiles peers() {
        Path certificate = files.peerCertificate;
        Path key = files.peerKey;
        Path authorities = files.peerAuthorities;
        if (certificate == null || key == null || authorities == null) {
            refuseParts(
                    new Part("--peer-tls-cert", certificate),
                    new Part("--peer-tls-key", key),
                    new Part("--peer-tls-ca", authorities));
            refuseAlone("--peer-tls-key-password-file", files.peerKeyPassword, "--peer-tls-key");
            return null;
        }
        return new TlsFiles(certificate, key, authorities, files.peerKeyPassword);
    }

    private @Nullable ClientTls clients() {
        Path certificate = files.httpCertificate;
        Path key = files.httpKey;
        Path authorities = files.httpClientAuthorities;
        if (authorities != null && files.tokens == null) {
            throw new IllegalArgumentException(
                    "--http-tls-client-ca needs --http-tokens, whose lines 'cert:NAME ROLE' say what a certificate allows");
        }
        if (certificate == null || key == null) {
            refuseParts(new Part("--http-tls-cert", certificate), new Part("--http-tls-key", key));
            refuseAlone("--http-tls-key-password-file", files.httpKeyPassword, "--http-tls-key");
            refuseAlone("--http-tls-client-ca", authorities, "--http-tls-cert");
            return null;
        }
        return new ClientTls(certificate, key, files.httpKeyPassword, authorities);
    }

    private record Part(String flag, @Nullable Path file) {}

    /** Some of them are there, and not all. */
    private static void refuseParts(Part... parts) {
        List<String> missing = Stream.of(parts)
                .filter(part -> part.file == null)
                .map(Part::flag)
                .toList();
        if (missing.size() < parts.length) {
            throw new IllegalArgumentException(String.join(" and ", missing)
                    + (missing.size() == 1 ? " is missing: " : " are missing: ")
                    + Stream.of(parts).map(Part::flag).collect(Collectors.joining(", ")) + " belong together");
        }
    }

    private static void refuseAlone(String flag, @Nullable Path file, String needed) {
        if (file != null) {
            throw new IllegalArgumentException(flag + " is of no use without " + needed);
        }
    }

    /** The command that makes what is missing, for the members that are known. */
    private String making(HostPort peerListen) {
        Map<String, String> known = new LinkedHashMap<>();
        members.forEach(member -> known.put(member.id(), member.address()));
        HostPort advertise = options.peerAdvertise;
        known.putIfAbsent(options.id, (advertise == null ? peerListen : advertise).toString());
        return "'raft-server certs "
                + known.entrySet().stream()
                        .map(member -> member.getKey() + "=" + member.getValue())
                        .collect(Collectors.joining(" "))
                + "'";
    }

    private static void refuseBeyondLoopback(String flag, @Nullable HostPort address, String needed) {
        try {
            if (address != null && !Addresses.isLoopback(address)) {
                throw new IllegalArgumentException(flag + " " + address + " is not loopback: " + needed);
            }
        } catch (UnknownHostException unknown) { // perhaps only for now, so a supervisor is to try again
            throw new RequestFailedException(
                    ExitCode.REFUSED,
                    flag + " " + address + ": no name service knows this host now, so it may be beyond loopback, and "
                            + needed);
        }
    }
}
