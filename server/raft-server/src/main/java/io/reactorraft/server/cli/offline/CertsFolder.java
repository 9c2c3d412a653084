package io.reactorraft.server.cli.offline;

import io.reactorraft.rsocket.internal.tls.CertificateAuthority.Issued;
import io.reactorraft.rsocket.internal.tls.CertificateNames;
import io.reactorraft.rsocket.internal.tls.Credentials;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.access.Tokens;
import io.reactorraft.server.cli.console.OwnerOnly;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.options.LayeredDefaults;
import io.reactorraft.server.cli.options.SettingsFile;
import io.reactorraft.server.cli.serve.ServeOptions;
import io.reactorraft.server.cli.serve.ServeSettings;
import io.reactorraft.server.text.EnumNames;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The output folder of {@code certs}. It has a subfolder for each member, one for clients, and one for the authority,
 * whose key can sign any certificate. Only their owner may read them. Nothing that exists is lost: what a renewal
 * replaces is kept beside it.
 */
final class CertsFolder {

    static final String AUTHORITY = "ca.pem";
    static final String CERTIFICATE = "cert.pem";
    static final String KEY = "key.pem";
    static final String SETTINGS = "server.yaml";
    static final String PROFILE = "profile.yaml";

    private static final List<String> PAIR = List.of(CERTIFICATE, KEY);
    private static final String TOKENS = "tokens";
    private static final int TOKEN_BYTES = 32;

    private final Path folder;

    CertsFolder(Path folder) {
        this.folder = folder;
    }

    Path authority() {
        return folder.resolve("ca");
    }

    /** Another authority would certify members that the first ones do not trust. */
    void requireAuthority() throws IOException {
        if (!Files.isDirectory(authority())) {
            throw new IOException("there is no authority in " + authority()
                    + ": put back the folder that was there when the first certificates were made");
        }
        Path trusted = clients().resolve(AUTHORITY);
        if (Files.exists(trusted)
                && !Credentials.authorities(trusted)
                        .containsAll(Credentials.authorities(authority().resolve(AUTHORITY)))) {
            throw new IOException("the authority in " + authority() + " is not the one in " + trusted
                    + ", which members and clients trust: put back the right one");
        }
    }

    void requireNoAuthority() throws IOException {
        if (Files.exists(authority())) {
            throw new IOException(authority() + " exists, and nothing is overwritten: use another --out");
        }
    }

    private Path clients() {
        return folder.resolve("client");
    }

    /** Refuses ids whose folder is for something else and, except in a renewal, members that have a folder. */
    void requireFree(List<CertifiedMember> members, boolean renewal) throws IOException {
        for (CertifiedMember member : members) {
            Path own = folder.resolve(member.id());
            boolean isTaken = Stream.of(authority(), clients())
                    .anyMatch(other -> String.valueOf(other.getFileName())
                            .equalsIgnoreCase(member.id())); // as some disks compare names
            if (isTaken) {
                throw new IOException(
                        "no member can have the id '" + member.id() + "': " + own + " is for other files");
            }
            if (!renewal && Files.exists(own) && !Files.exists(own.resolve(SETTINGS))) {
                throw new IOException(own + " has no " + SETTINGS
                        + ": it was made by --renew, or by a run that did not end. Remove it, or use another --out");
            }
            if (!renewal && Files.exists(own)) {
                throw new IOException(own + " exists, and nothing is overwritten. To renew its certificate:"
                        + " raft-server certs --renew " + folder + " --out renewed " + member.id() + "="
                        + Stream.concat(Stream.of(member.address().toString()), member.names().stream())
                                .collect(Collectors.joining(",")));
            }
        }
    }

    /** All that the member's certificate is for; empty where it has none here. */
    @SuppressWarnings("MixedMutabilityReturnType") // callers only read the result
    Set<String> names(String member) throws IOException {
        Path certificate = folder.resolve(member).resolve(CERTIFICATE);
        if (!Files.exists(certificate)) {
            return Set.of();
        }
        CertificateNames names =
                CertificateNames.of(Credentials.authorities(certificate).get(0));
        Set<String> all = new LinkedHashSet<>(names.hosts());
        all.addAll(names.addresses());
        return all;
    }

    void writeAuthority(Issued authority) throws IOException {
        Files.createDirectories(authority(), OwnerOnly.folder());
        write(authority().resolve(AUTHORITY), authority.certificatePem());
        write(authority().resolve(KEY), authority.keyPem());
    }

    /**
     * Writes the member's certificate and key. Answers the folder that has a copy of the former ones; null: there were none. Interrupted at
     * any moment, it leaves a certificate and a key in their place.
     */
    @Nullable
    Path write(CertifiedMember member, Issued issued) throws IOException {
        Path own = folder.resolve(member.id());
        if (!Files.isDirectory(own)) {
            Files.createDirectories(own, OwnerOnly.folder());
        }
        Path fresh = Files.createTempDirectory(own, "new-", OwnerOnly.folder());
        try {
            write(fresh.resolve(CERTIFICATE), issued.certificatePem());
            write(fresh.resolve(KEY), issued.keyPem());
            Path former = keepFormer(own);
            for (String name : PAIR) {
                Files.move(fresh.resolve(name), own.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
            return former;
        } finally {
            for (String name : PAIR) {
                Files.deleteIfExists(fresh.resolve(name));
            }
            Files.delete(fresh);
        }
    }

    private static @Nullable Path keepFormer(Path own) throws IOException {
        Path former = null;
        for (String name : PAIR) {
            if (Files.exists(own.resolve(name))) {
                former = former == null ? newFormer(own) : former;
                Files.copy(own.resolve(name), former.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return former;
    }

    private static Path newFormer(Path own) throws IOException {
        int number = 1;
        while (Files.exists(own.resolve("former-" + number))) {
            number++;
        }
        return Files.createDirectory(own.resolve("former-" + number), OwnerOnly.folder());
    }

    /**
     * All that members and clients need beside certificates.
     *
     * @param earlier the cluster that these members join; null: they found one
     */
    void writeSettings(List<CertifiedMember> members, String clusterId, @Nullable Cluster earlier) throws IOException {
        String authority = Files.readString(authority().resolve(AUTHORITY));
        boolean first = earlier == null;
        List<String> known = earlier == null
                ? members.stream()
                        .map(member -> member.id() + "=" + member.address())
                        .toList()
                : earlier.founders();
        if (first) {
            Files.createDirectories(clients(), OwnerOnly.folder());
            write(clients().resolve(AUTHORITY), authority);
            for (Role role : Role.values()) {
                write(token(role), newToken() + "\n");
            }
            write(clients().resolve(PROFILE), CertsText.profile(members));
        }
        for (CertifiedMember member : members) {
            Path own = folder.resolve(member.id());
            write(own.resolve(AUTHORITY), authority);
            write(own.resolve(TOKENS), hashes());
            write(own.resolve(SETTINGS), CertsText.settings(member, clusterId, known, first));
        }
    }

    /** The cluster that an earlier run made settings for; each founder is {@code ID=HOST:PORT}. */
    record Cluster(String id, List<String> founders) {}

    /** What the settings of the founders say, as they are now; null where no earlier run made any. */
    @Nullable
    Cluster cluster() throws IOException {
        if (!Files.exists(clients())) {
            return null;
        }
        Set<String> names = LayeredDefaults.names(CommandSpec.forAnnotatedObject(new ServeOptions()));
        try (Stream<Path> folders = Files.list(folder)) {
            for (Path each : folders.sorted().toList()) {
                Path settings = each.resolve(SETTINGS);
                if (Files.exists(settings)) {
                    Map<String, String> values =
                            SettingsFile.read(settings, names).values();
                    String founders = values.get("initial-cluster");
                    if (founders != null) {
                        String id = values.getOrDefault("cluster-id", ServeOptions.DEFAULT_CLUSTER_ID);
                        return cluster(settings, SettingText.clean(id), FlagValues.list(founders));
                    }
                }
            }
        }
        throw new IOException("no member in " + folder + " has a " + SETTINGS + " that names the cluster's members");
    }

    /** A new member's settings repeat these names, so they must be names with which a member starts. */
    private static Cluster cluster(Path settings, String id, List<String> founders) throws IOException {
        try {
            ServeSettings.requireClusterId(id);
            return new Cluster(id, founders.stream().map(SettingText::plain).toList());
        } catch (IllegalArgumentException mistyped) {
            throw new IOException(settings + ": " + mistyped.getMessage(), mistyped);
        }
    }

    private Path token(Role role) {
        return clients().resolve(EnumNames.of(role) + ".token");
    }

    private static String newToken() {
        byte[] bytes = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Members know the tokens by their hashes alone. */
    private String hashes() throws IOException {
        List<String> lines = new ArrayList<>(List.of("# TOKEN|sha256:HEX|cert:NAME read|write|admin [NAME]"));
        for (Role role : Role.values()) {
            String token = Files.readString(token(role)).strip();
            lines.add(Tokens.hashed(token) + " " + EnumNames.of(role) + " " + EnumNames.of(role) + "-token");
        }
        return lines.stream().collect(Collectors.joining("\n", "", "\n"));
    }

    private static void write(Path file, String text) throws IOException {
        Files.createFile(file, OwnerOnly.file());
        Files.write(file, text.getBytes(StandardCharsets.UTF_8), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    }
}
