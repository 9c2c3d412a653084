package io.reactorraft.server.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import io.reactorraft.harness.Java;
import io.reactorraft.server.RaftServer;
import io.reactorraft.server.Tools;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The unit of {@code server/raft-server/deploy}, and what systemd is told. */
class SystemdTest {

    private static final Path UNIT = Path.of("deploy/systemd/raft-server.service");

    @TempDir
    Path directory;

    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

    private final class Listener extends SimpleChannelInboundHandler<DomainDatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DomainDatagramPacket packet) {
            ByteBuf content = packet.content();
            told.add(content.toString(StandardCharsets.UTF_8));
        }
    }

    /** As {@code systemctl start} does it: the socket is in the environment of the process, and nowhere else. */
    @Test
    @Tag("slow")
    void aMemberThatSystemdStartsSaysThatItIsReady() throws IOException, InterruptedException {
        assumeTrue(Epoll.isAvailable() && Tools.has("systemd-notify"), "systemd is not installed");
        Path socket = directory.resolve("notify");
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            new Bootstrap()
                    .group(loops)
                    .channel(EpollDomainDatagramChannel.class)
                    .handler(new Listener())
                    .bind(new DomainSocketAddress(socket.toFile()))
                    .sync();
            Process member = serve(socket);
            try {
                String heard = told.poll(1, TimeUnit.MINUTES);
                assertThat(heard)
                        .as("%s", Files.readString(directory.resolve("said")))
                        .contains("READY=1");
            } finally {
                member.destroyForcibly().waitFor();
            }
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    private Process serve(Path socket) throws IOException {
        int port = FreePorts.one();
        List<String> command = Java.quick().openedToLog().running(RaftServer.class, "serve");
        command.addAll(
                List.of("--id", "n1", "--data-dir", directory.resolve("data").toString()));
        command.addAll(List.of("--initial-cluster", "n1=127.0.0.1:" + port, "--http-listen", "127.0.0.1:0"));
        ProcessBuilder process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("said").toFile());
        process.environment().put(Systemd.SOCKET, socket.toString());
        return process.start();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft-server.service", "raft-backup.service"})
    void theUnitIsSoundAndExposesLittle(String name) {
        assumeTrue(Tools.has("systemd-analyze"), "systemd is not installed");
        Tools.Result verified =
                Tools.run("systemd-analyze", "verify", UNIT.resolveSibling(name).toString());
        assertThat(verified.said().lines())
                .filteredOn(line -> line.contains(name))
                .allMatch(line -> line.contains("is not executable")); // where Java is somewhere else
        Tools.Result secured = Tools.run(
                "systemd-analyze",
                "security",
                "--offline=true",
                "--threshold=25",
                UNIT.resolveSibling(name).toString());
        assertThat(secured.code()).as(secured.said()).isZero();
    }

    @Test
    void theTimerIsSound() {
        assumeTrue(Tools.has("systemd-analyze"), "systemd is not installed");
        Tools.Result verified = Tools.run("systemd-analyze", "verify", "deploy/systemd/raft-backup.timer");
        assertThat(verified.said()).doesNotContain("raft-backup.timer");
    }

    /** A restart must not hide them: see the exit codes in the docs. */
    @Test
    void whatNoRestartHelpsIsNotRestarted() {
        assertThat(UNIT).content().contains("RestartPreventExitStatus=" + ExitCode.USAGE + " " + ExitCode.HOPELESS);
    }
}
