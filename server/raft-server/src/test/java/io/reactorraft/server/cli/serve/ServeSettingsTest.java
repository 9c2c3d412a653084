package io.reactorraft.server.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.Member;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.spi.internal.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ServeSettingsTest {

    private final ServeOptions options = new ServeOptions();

    ServeSettingsTest() {
        options.id = "n1";
        options.dataDir = Path.of("data");
        options.clusterId = "test";
        options.initialCluster = "n1=127.0.0.1:7001, n2=[::1]:7002";
        options.heartbeat = Duration.ofMillis(100);
        options.electionTimeout = Duration.ofSeconds(1);
        options.requestTimeout = Duration.ofSeconds(10);
        options.snapshotBytes = 64 << 20;
    }

    @Test
    void aMemberListensWhereTheClusterSaysItIs() {
        ServerConfig config = ServeSettings.check(options, line -> {});
        assertThat(config.peerListen()).hasToString("127.0.0.1:7001");
        assertThat(config.peerAdvertise()).isNull();
        assertThat(config.initialCluster())
                .containsExactly(Member.voter("n1", "127.0.0.1:7001"), Member.voter("n2", "[::1]:7002"));
    }

    @Test
    void aHostThatCanNeverWorkIsRefusedUnlessTheMemberHasRunWithIt(@TempDir Path directory) {
        options.dataDir = directory;
        options.insecure = "peer";
        options.initialCluster = "n1=127.0.0.1:7001,n2=.svc:7002";
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServeSettings.check(options, line -> {}))
                .withMessageContaining("--initial-cluster: '.svc:7002' is not HOST:PORT: a name is missing");

        new MemberFile("n1", options.clusterId, options.initialCluster).write(directory);
        for (String flag : List.of(options.initialCluster, "")) {
            options.initialCluster = flag;
            assertThat(ServeSettings.check(options, line -> {}).initialCluster())
                    .contains(Member.voter("n2", ".svc:7002"));
        }
        options.initialCluster = "n1=127.0.0.1:7001,n2=http://n2:7002";
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServeSettings.check(options, line -> {}))
                .withMessageContaining("leave out http://");
    }

    @Test
    void aHostThatCanNeverWorkIsNeitherAdvertisedNorJoinedByAMemberThatHasRun(@TempDir Path directory) {
        options.dataDir = directory;
        options.join = ".svc:7001";
        new MemberFile("n1", options.clusterId, options.initialCluster).write(directory);
        refused("true", "--join: '.svc:7001' is not HOST:PORT: a name is missing");

        CommandLine flags = FlagValues.readBy(new CommandLine(options));
        for (String flag : List.of("--peer-advertise", "--http-advertise", "--rsocket-advertise")) {
            assertThatExceptionOfType(CommandLine.ParameterException.class)
                    .isThrownBy(() -> flags.parseArgs(flag + "=.svc:8001"))
                    .withMessageContainingAll(flag, "a name is missing");
        }
    }

    @Test
    void theLogIsSyncedUnlessAFlagSaysOtherwise() {
        assertThat(ServeSettings.check(options, line -> {}).sync()).isEqualTo(ServerConfig.Sync.BATCH);
        FlagValues.readBy(new CommandLine(options)).parseArgs("--id=n1", "--data-dir=n1", "--sync=none");
        assertThat(options.sync).isEqualTo(ServerConfig.Sync.NONE);
    }

    @Test
    void theLeaderPriorityIsTakenFromItsFlag() {
        options.leaderPriority = -1;
        assertThat(ServeSettings.check(options, line -> {}).leaderPriority()).isEqualTo(-1);
    }

    @Test
    void theMembersToBootstrapWithoutAreTakenFromTheirFlag() {
        assertThat(ServeSettings.check(options, line -> {}).join().foundWithout())
                .isEmpty();
        options.foundWithout = "n2, n3";
        assertThat(ServeSettings.check(options, line -> {}).join().foundWithout())
                .containsExactlyInAnyOrder("n2", "n3");
    }

    @Test
    void flagsSetTheListeningAndTheAdvertisedPeerAddress() {
        options.peerListen = HostPort.parse("localhost:9");
        options.peerAdvertise = HostPort.parse("127.0.0.1:7001");
        ServerConfig config = ServeSettings.check(options, line -> {});
        assertThat(config.peerListen()).hasToString("localhost:9");
        assertThat(config.peerAdvertise()).hasToString("127.0.0.1:7001");
    }

    @Test
    void eachWaiverLiftsOnlyItsOwnCheck() {
        options.httpListen = HostPort.parse("0.0.0.0:8001");
        refused("", "--http-listen 0.0.0.0:8001");
        refused("false", "--http-listen 0.0.0.0:8001");
        refused("peer", "--http-listen 0.0.0.0:8001");
        refused("http", "--http-listen 0.0.0.0:8001");
        accepted("http,tokens");

        options.peerListen = HostPort.parse("0.0.0.0:7001");
        refused("http,tokens", "--peer-listen 0.0.0.0:7001");
        accepted("peer,http, tokens");
        accepted("true");
    }

    @Test
    void anUnknownWaiverIsNamed() {
        refused("peers", "--insecure: 'peers' is not peer, http or tokens");
        refused("peer,", "--insecure: '' is not");
    }

    @Test
    void beyondLoopbackTlsAndTokensTakeThePlaceOfWaivers() {
        options.initialCluster = "n1=10.0.0.1:7001,n2=10.0.0.2:7001";
        options.httpListen = HostPort.parse("10.0.0.1:8001");
        refused("", "'raft-server certs n1=10.0.0.1:7001 n2=10.0.0.2:7001' makes the files for --peer-tls-cert");
        options.security.peerCertificate = Path.of("cert.pem");
        refused("", "--peer-tls-key and --peer-tls-ca are missing");
        options.security.peerKey = Path.of("key.pem");
        options.security.peerAuthorities = Path.of("ca.pem");
        refused("", "--http-tls-cert, --http-tls-key and --http-tokens; --insecure=http,tokens goes without");
        refused("http", "makes the files for --http-tls-cert, --http-tls-key and --http-tokens");
        options.security.tokens = Path.of("tokens");
        refused("", "--http-tls-cert, --http-tls-key; --insecure=http goes without");
        accepted("http");
        options.security.httpCertificate = Path.of("cert.pem");
        refused("", "--http-tls-key is missing");
        options.security.httpKey = Path.of("key.pem");
        accepted("");
        options.security.tokens = null;
        refused("", "--http-tokens; --insecure=tokens goes without");
        accepted("tokens");
        options.security.httpClientAuthorities = Path.of("ca.pem");
        refused("tokens", "--http-tls-client-ca needs --http-tokens");
    }

    @Test
    void whatIsGivenCountsWhateverIsWaivedUnlessThereIsATransition() {
        options.security.tokens = Path.of("tokens");
        options.insecure = "true";
        assertThat(ServeSettings.check(options, line -> {}).ports().security().optional())
                .isEmpty();
        options.security.transition = "peer, tokens";
        assertThat(ServeSettings.check(options, line -> {}).ports().security().optional())
                .isEqualTo(Set.of(SecurityFiles.Waiver.PEER, SecurityFiles.Waiver.TOKENS));
        options.security.transition = "all";
        refused("", "--transition: 'all' is not peer, http or tokens");
    }

    private void accepted(String insecure) {
        options.insecure = insecure;
        assertThat(ServeSettings.check(options, line -> {}).id()).isEqualTo("n1");
    }

    private void refused(String insecure, String named) {
        options.insecure = insecure;
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServeSettings.check(options, line -> {}))
                .withMessageContaining(named);
    }
}
