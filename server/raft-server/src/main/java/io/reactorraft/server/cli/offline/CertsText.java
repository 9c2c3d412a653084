package io.reactorraft.server.cli.offline;

import io.reactorraft.server.text.SettingText;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The settings files that {@code certs} writes, and what it says at its end. */
final class CertsText {

    private CertsText() {}

    /** For {@code serve --config}; {@code known} are the members that start the cluster, or that do run. */
    static String settings(CertifiedMember member, String clusterId, List<String> known, boolean starts) {
        String others = starts
                ? "initial-cluster: '" + String.join(",", known) + "'"
                : known.stream()
                        .map(each -> each.substring(each.indexOf('=') + 1))
                        .collect(Collectors.joining(",", "join: '", "'"));
        return String.join(
                "\n",
                "# raft-server serve --config " + CertsFolder.SETTINGS + " --data-dir DIR",
                "# Files are looked for beside this one.",
                "id: " + member.id(),
                "cluster-id: '" + clusterId.replace("'", "''") + "'",
                "peer-listen: '" + member.address() + "'",
                "http-listen: '" + member.http() + "'",
                "rsocket-listen: '" + member.rsocket() + "'",
                others,
                "peer-tls-cert: " + CertsFolder.CERTIFICATE,
                "peer-tls-key: " + CertsFolder.KEY,
                "peer-tls-ca: " + CertsFolder.AUTHORITY,
                "http-tls-cert: " + CertsFolder.CERTIFICATE,
                "http-tls-key: " + CertsFolder.KEY,
                "http-tokens: tokens",
                "");
    }

    /** For {@code --profile} of the other commands. */
    static String profile(List<CertifiedMember> members) {
        return String.join(
                "\n",
                "# raft-server status --profile " + CertsFolder.PROFILE + ", or RAFT_PROFILE",
                "endpoints: "
                        + members.stream()
                                .map(member -> "https://" + member.http())
                                .collect(Collectors.joining(",")),
                "tls-ca: " + CertsFolder.AUTHORITY,
                "token-file: admin.token",
                "");
    }

    static String told(Path folder, List<CertifiedMember> members) {
        String starts = members.stream()
                .map(member -> member.id() + ": copy " + shown(folder.resolve(member.id())) + " to "
                        + member.address().host() + ", and start it there: raft-server serve --config " + member.id()
                        + "/" + CertsFolder.SETTINGS + " --data-dir DIR\n")
                .collect(Collectors.joining());
        Path client = folder.resolve("client");
        String addresses =
                members.stream().map(member -> member.rsocket().toString()).collect(Collectors.joining(","));
        return starts + "clients: raft-server status --profile " + shown(client.resolve(CertsFolder.PROFILE))
                + "\nJava clients: " + addresses + ", with " + CertsFolder.AUTHORITY + " and write.token of "
                + shown(client)
                + "\nKeep "
                + shown(folder.resolve("ca")) + " to yourself: its key makes members.\n";
    }

    private static String shown(Path path) {
        return SettingText.shown(path.toString());
    }
}
