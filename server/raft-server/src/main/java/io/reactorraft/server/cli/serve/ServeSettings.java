package io.reactorraft.server.cli.serve;

import io.reactorraft.Member;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.http.HttpSettings;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.server.text.Addresses;
import io.reactorraft.server.text.Durations;
import io.reactorraft.server.text.SettingText;
import io.reactorraft.spi.internal.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes a configuration of the settings, and refuses what contradicts itself or opens more than it may: each an {@link
 * IllegalArgumentException} of one line that names the flags. May resolve host names, so it may block.
 */
public final class ServeSettings {

    private static final Pattern INDEX = Pattern.compile("[1-9][0-9]{0,17}");
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    /** Fewer, and one lost heartbeat starts an election. */
    private static final int MIN_HEARTBEATS_PER_ELECTION = 3;

    private static final long MIN_SNAPSHOT_BYTES = 64L << 10;

    private final ServeOptions options;
    private final Identity identity;

    private ServeSettings(ServeOptions options) {
        this.options = options;
        refuse(options.dataDir.toString().isBlank(), "--data-dir must name a directory");
        this.identity = Identity.of(options.dataDir, options.id, options.clusterId);
    }

    /** {@code report} is told what a forced new cluster did. */
    public static ServerConfig check(ServeOptions options, Consumer<String> report) {
        return new ServeSettings(options).config(report);
    }

    private ServerConfig config(Consumer<String> report) {
        requireId("--id", identity.id());
        if (!identity.isKnown()) {
            requireClusterId(identity.clusterId());
            requireNoStray("--data-dir", identity.dataDir().toString());
        }
        checkTiming();
        refuse(options.snapshotEntries < 0, "--snapshot-entries " + options.snapshotEntries + " is below 0");
        refuse(
                options.snapshotBytes < MIN_SNAPSHOT_BYTES,
                "--snapshot-bytes " + options.snapshotBytes
                        + " is less than 64KiB, so small that nothing else would be done");
        String initialCluster = initialCluster();
        List<Member> members = members(initialCluster, identity.known());
        Member self = self(members);
        refuse(
                self == null && options.peerListen == null,
                "--peer-listen is missing: " + identity.id() + " joins the cluster and must be reached by its members");
        HostPort listen = options.peerListen != null || self == null
                ? Objects.requireNonNull(options.peerListen)
                : HostPort.split(self.address());
        refuse(
                self == null && options.peerAdvertise == null && listen.isWildcard(),
                "--peer-advertise is missing: nobody can connect to --peer-listen " + listen);
        checkPeerAddresses(listen);
        SecurityFiles security = ExposureCheck.check(options, listen, members);
        return new ServerConfig(
                identity.id(),
                identity.dataDir(),
                identity.clusterId(),
                listen,
                options.peerAdvertise,
                options.httpListen,
                options.httpAdvertise,
                members,
                new ServerConfig.Timing(options.heartbeat, options.electionTimeout, options.requestTimeout),
                new ServerConfig.Ports(
                        options.rsocketListen,
                        options.rsocketAdvertise,
                        options.metricsListen,
                        HttpSettings.hosts(String.join(",", FlagValues.list(options.httpHosts))),
                        security),
                new ServerConfig.Snapshots(options.snapshotBytes, options.snapshotEntries),
                options.sync,
                new ServerConfig.Join(seeds(), options.learner, foundWithout()),
                force(report),
                options.leaderPriority,
                options.haltOnOtherOutcome);
    }

    private ServerConfig.@Nullable Force force(Consumer<String> report) {
        String asked = SettingText.clean(options.forceNewCluster);
        if (asked.isEmpty()) {
            return null;
        }
        int at = asked.lastIndexOf('@');
        refuse(
                at < 1 || !INDEX.matcher(asked.substring(at + 1)).matches(),
                "--force-new-cluster: '" + asked + "' is not ID@LASTINDEX, as 'raft-server wal inspect' shows them"
                        + SettingText.remark(asked));
        String id = asked.substring(0, at);
        requireId("--force-new-cluster:", id);
        return new ServerConfig.Force(id, Long.parseLong(asked.substring(at + 1)), report);
    }

    /**
     * With an empty data directory, those that found the cluster. Any other one knows its members, and this tells where they may
     * be found: the flag, where it names this member, else what was given before.
     */
    private String initialCluster() {
        MemberFile known = identity.known();
        if (known != null && identity.isKnown()) {
            boolean isNamed = members(options.initialCluster, known).stream()
                    .anyMatch(member -> member.id().equals(identity.id()));
            return isNamed ? options.initialCluster : known.initialCluster();
        }
        boolean none = SettingText.clean(options.initialCluster).isEmpty();
        if (none && known != null) {
            throw new IllegalArgumentException("--data-dir " + identity.dataDir() + " belongs to " + known.id()
                    + " of cluster " + SettingText.shown(known.clusterId()) + ", not to " + identity.id() + " of "
                    + identity.clusterId());
        }
        refuse(
                none && SettingText.clean(options.join).isEmpty(),
                "'--initial-cluster' is missing: --data-dir " + identity.dataDir()
                        + " is empty, so say which members start the cluster, or whom to ask with --join");
        return options.initialCluster; // of another member's directory: the log is about to refuse it
    }

    private void checkTiming() {
        refuse(
                options.electionTimeout.compareTo(options.heartbeat.multipliedBy(MIN_HEARTBEATS_PER_ELECTION)) < 0,
                "--election-timeout " + Durations.text(options.electionTimeout) + " must be at least "
                        + MIN_HEARTBEATS_PER_ELECTION + " times --heartbeat " + Durations.text(options.heartbeat));
        refuse(
                options.electionTimeout.compareTo(Duration.ofHours(1)) > 0,
                "--election-timeout " + Durations.text(options.electionTimeout) + " must be at most 1h");
    }

    private List<String> seeds() {
        return parts(options.join).stream()
                .map(part -> address("--join", part, "", false))
                .toList();
    }

    private Set<String> foundWithout() {
        List<String> ids = parts(options.foundWithout);
        ids.forEach(id -> requireId("--found-without:", id));
        return Set.copyOf(ids);
    }

    /** Of a list that may be left out: it has no parts then. */
    private static List<String> parts(String list) {
        return SettingText.clean(list).isEmpty() ? List.of() : FlagValues.list(list);
    }

    /** The members that start a cluster, of which {@code id} is one. */
    public static List<Member> initialMembers(String id, String clusterId, String initialCluster) {
        requireId("--id", id);
        requireClusterId(clusterId);
        List<Member> members = members(initialCluster, null);
        refuse(
                members.stream().noneMatch(member -> member.id().equals(id)),
                "--id " + id + " is not in --initial-cluster ("
                        + members.stream().map(Member::id).collect(Collectors.joining(", ")) + ")");
        return members;
    }

    private static List<Member> members(String initialCluster, @Nullable MemberFile known) {
        List<Member> members = new ArrayList<>(); // none where it joined, or is about to
        for (String part : parts(initialCluster)) {
            int equals = part.indexOf('=');
            refuse(
                    part.isEmpty(),
                    "--initial-cluster: '' is not ID=HOST:PORT: nothing stands before or behind a comma");
            refuse(equals < 1, "--initial-cluster: '" + part + "' is not ID=HOST:PORT" + SettingText.remark(part));
            String id = part.substring(0, equals);
            requireId("--initial-cluster:", id);
            boolean isStored = known != null && known.initialCluster().contains(part);
            String address =
                    address("--initial-cluster", part.substring(equals + 1), ": give a host and a port", isStored);
            for (Member other : members) {
                refuse(other.id().equals(id), "--initial-cluster names '" + id + "' twice");
                refuse(
                        other.address().equals(address),
                        "--initial-cluster gives '" + other.id() + "' and '" + id + "' the same address " + address);
            }
            members.add(Member.voter(id, address));
        }
        return members;
    }

    /**
     * An address at which others can reach a member.
     *
     * @param isStored whether the data directory has this address. The directory must open even if the host can never work
     */
    private static String address(String flag, String text, String advice, boolean isStored) {
        HostPort address;
        try {
            address = isStored ? HostPort.split(SettingText.clean(text)) : Addresses.parse(text);
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(flag + ": " + wrong.getMessage(), wrong);
        }
        refuse(address.isUnreachable(), flag + ": nobody can connect to " + address + advice);
        return address.toString();
    }

    /** This member among those that start the cluster; null: it joins. */
    private @Nullable Member self(List<Member> members) {
        Member self = members.stream()
                .filter(member -> member.id().equals(identity.id()))
                .findFirst()
                .orElse(null);
        String ids = members.stream().map(Member::id).collect(Collectors.joining(", "));
        refuse(
                self == null && SettingText.clean(options.join).isEmpty() && identity.known() == null,
                "--id " + identity.id() + " is not in --initial-cluster (" + ids + "); --join lets it join");
        return self;
    }

    private void checkPeerAddresses(HostPort listen) {
        refuse(listen.port() == 0, "--peer-listen " + listen + ": peers need a port that stays");
        requireReachable("--peer-advertise", options.peerAdvertise);
        requireReachable("--http-advertise", options.httpAdvertise);
        requireReachable("--rsocket-advertise", options.rsocketAdvertise);
        refuse(
                options.rsocketAdvertise != null && options.rsocketListen == null,
                "--rsocket-advertise needs --rsocket-listen: without it, the port is closed");
    }

    private static void requireReachable(String flag, @Nullable HostPort address) {
        refuse(
                address != null && address.isUnreachable(),
                flag + " " + address + ": nobody can connect to that; give a host and a port");
    }

    public static void requireClusterId(String clusterId) {
        refuse(clusterId.isBlank() || clusterId.length() > 255, "--cluster-id has 1 to 255 characters");
        requireNoStray("--cluster-id", clusterId);
    }

    private static void requireNoStray(String flag, String name) {
        String stray = SettingText.strayCharacter(name);
        refuse(
                stray != null,
                flag + " '" + SettingText.shown(name) + "' has a character that does not belong there: " + stray);
    }

    public static void requireId(String flag, String id) {
        refuse(
                !ID.matcher(id).matches(),
                flag + " '" + SettingText.shown(id) + "' is not 1 to 64 letters, digits, dots, dashes or underscores"
                        + odd(id));
    }

    /** Names a character that looks like one of those that are allowed. */
    private static String odd(String id) {
        return id.codePoints()
                .filter(c -> c > 0x7F)
                .mapToObj(c -> " of ASCII: " + SettingText.named(c))
                .findFirst()
                .orElse(id.contains("${") ? ": nothing was filled in for ${...}" : SettingText.remark(id));
    }

    private static void refuse(boolean wrong, String why) {
        if (wrong) {
            throw new IllegalArgumentException(why);
        }
    }
}
