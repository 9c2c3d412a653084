package io.reactorraft.server.cli.offline;

import io.reactorraft.rsocket.internal.tls.CertificateAuthority;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority.Issued;
import io.reactorraft.rsocket.internal.tls.Credentials;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.Subcommand;
import io.reactorraft.server.cli.offline.CertsFolder.Cluster;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.serve.ServeOptions;
import io.reactorraft.server.cli.serve.ServeSettings;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code certs}: all that the members of a cluster, and its clients, need to trust each other, in a folder for each. */
@Command(
        name = "certs",
        sortOptions = false,
        description =
                "Makes certificates, tokens and settings for the members of a cluster, and an authority that vouches for"
                        + " them. Each member gets a folder, to be copied to its machine. Files that exist are never overwritten.",
        footer = {
            "",
            "HOST is where other members and clients reach the member; PORT is for members, 7001 unless it is given. The port"
                    + " for HTTP is 1000 higher, and that for the Java client 2000. Further NAMEs are added to the certificate.",
            "Run again with the same --out, it certifies further members, which join the cluster."
        })
public final class CertsCommand extends Subcommand implements Callable<Integer> {

    private static final int DEFAULT_PORT = 7001;
    private static final int MAX_DAYS = 36_500;
    private static final Duration AUTHORITY_VALID = Duration.ofDays(3650);

    /** An authority that ends sooner is refused, so that the next renewal does not come too late. */
    private static final Duration LEAST_LEFT = Duration.ofDays(30);

    @Parameters(
            paramLabel = "ID=HOST[:PORT][,NAME...]",
            arity = "1..*",
            description = "The members, n1=10.0.0.1 for instance.")
    private List<String> members = List.of();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = "certs",
            description = "Where the folders are made. Default: ${DEFAULT-VALUE}.")
    private Path folder = Path.of("");

    @Option(
            names = "--cluster-id",
            paramLabel = "NAME",
            description = "The cluster's name, for the settings. Default: that of the members in DIR, or "
                    + ServeOptions.DEFAULT_CLUSTER_ID + " for the first ones.")
    private @Nullable String clusterId;

    @Option(
            names = "--days",
            paramLabel = "N",
            defaultValue = "825",
            description = "How long the certificates are valid; the authority itself is for ten years. Default:"
                    + " ${DEFAULT-VALUE}.")
    private int days;

    @Option(
            names = "--renew",
            paramLabel = "DIR",
            description =
                    "Makes new certificates alone, by the authority that an earlier run left in DIR. They keep the names"
                            + " of those that they renew. Former files in --out are kept in a folder beside the new ones.")
    private @Nullable Path renewed;

    @Option(
            names = "--new-authority",
            fallbackValue = FlagValues.YES,
            description = "With --renew: makes a new authority, too, which issues the new certificates.")
    private boolean newAuthority;

    @Override
    public Integer call() throws IOException {
        List<CertifiedMember> wanted = wanted();
        Path earlier = renewed;
        if (newAuthority && earlier == null) {
            throw wrongUsage("--new-authority goes with --renew: the first run makes an authority by itself");
        }
        CertsFolder made = new CertsFolder(folder);
        made.requireFree(wanted, earlier != null);
        if (newAuthority) {
            made.requireNoAuthority();
        }
        Cluster cluster = earlier == null ? made.cluster() : null;
        if (cluster != null) {
            made.requireAuthority();
        }
        String name = name(cluster);
        try {
            CertsFolder source = earlier == null ? made : new CertsFolder(earlier);
            if (newAuthority || (earlier == null && !Files.exists(made.authority()))) {
                made.writeAuthority(CertificateAuthority.create("Raft cluster " + name, AUTHORITY_VALID));
            }
            CertificateAuthority authority = authority(newAuthority ? made : source);
            Duration valid = valid(authority);
            for (CertifiedMember member : wanted) {
                Set<String> names = names(member);
                names.addAll(source.names(member.id()));
                Issued issued = authority.issue(member.id(), names, valid);
                Path former = made.write(member, issued);
                if (earlier != null) {
                    tellRenewed(folder.resolve(member.id()), member.id(), former);
                }
            }
        } catch (GeneralSecurityException impossible) {
            throw new IOException("this Java cannot make certificates: " + impossible.getMessage(), impossible);
        }
        if (earlier == null) {
            made.writeSettings(wanted, name, cluster);
            root.out.print(CertsText.told(folder, wanted));
        }
        return ExitCode.DONE;
    }

    private void tellRenewed(Path own, String id, @Nullable Path former) {
        root.out.println(own + ": copy " + CertsFolder.CERTIFICATE + " and " + CertsFolder.KEY + " over those that "
                + id + " uses; it notices by itself");
        if (former != null) {
            root.out.println(own + ": the former ones are in " + former);
        }
    }

    private List<CertifiedMember> wanted() {
        if (days < 1 || days > MAX_DAYS) {
            throw wrongUsage("--days " + days + " is not 1 to " + MAX_DAYS);
        }
        List<CertifiedMember> wanted = new ArrayList<>();
        Set<String> seen = new LinkedHashSet<>();
        for (String text : members) {
            CertifiedMember member = accepted(() -> CertifiedMember.parse(text, DEFAULT_PORT));
            if (!seen.add(member.id()) || !seen.add(member.address().toString())) {
                throw wrongUsage("'" + text + "' has the id or the address of another member");
            }
            wanted.add(member);
        }
        return wanted;
    }

    /** The cluster's name: the given one, which may not contradict the settings of members that exist. */
    private String name(@Nullable Cluster earlier) {
        String given = clusterId;
        if (given == null) {
            return earlier == null ? ServeOptions.DEFAULT_CLUSTER_ID : earlier.id();
        }
        try {
            ServeSettings.requireClusterId(given);
        } catch (IllegalArgumentException unusable) {
            throw wrongUsage(unusable.getMessage());
        }
        if (earlier != null && !earlier.id().equals(SettingText.clean(given))) {
            throw wrongUsage("--cluster-id is '" + SettingText.shown(given) + "', and the members in " + folder
                    + " are of '" + SettingText.shown(earlier.id()) + "': leave it out, or use another --out");
        }
        return given;
    }

    /** Commands that are run on the member's own machine find it at these names, too. */
    private static Set<String> names(CertifiedMember member) {
        Set<String> names =
                new LinkedHashSet<>(List.of(member.id(), member.address().host()));
        names.addAll(member.names());
        names.addAll(List.of("localhost", "127.0.0.1", "::1"));
        return names;
    }

    private static CertificateAuthority authority(CertsFolder source) throws IOException {
        source.requireAuthority();
        Path from = source.authority();
        Credentials authority =
                Credentials.read(from.resolve(CertsFolder.AUTHORITY), from.resolve(CertsFolder.KEY), null);
        try {
            return new CertificateAuthority(authority.chain().get(0), authority.key());
        } catch (IllegalArgumentException unusable) {
            throw new IOException("cannot use the authority in " + from + ": " + unusable.getMessage(), unusable);
        }
    }

    /** As long as asked for, but no longer than the authority itself. */
    private Duration valid(CertificateAuthority authority) throws IOException {
        Duration wanted = Duration.ofDays(days);
        Duration left = Duration.between(Instant.now(), authority.end());
        if (left.compareTo(wanted.compareTo(LEAST_LEFT) < 0 ? wanted : LEAST_LEFT) < 0) {
            throw new IOException("the authority expires on " + authority.end()
                    + ", and its certificates with it: renew them with --new-authority, or ask for fewer --days");
        }
        return left.compareTo(wanted) < 0 ? left : wanted;
    }
}
