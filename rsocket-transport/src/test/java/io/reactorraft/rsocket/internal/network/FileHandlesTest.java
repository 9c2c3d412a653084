package io.reactorraft.rsocket.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.rsocket.MemberWithFewHandles;
import io.reactorraft.spi.internal.HostPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FileHandlesTest {

    private final AtomicLong free = new AtomicLong(1_000);
    private final AtomicLong nanos = new AtomicLong();

    @Test
    void connectionsAreTakenWhileMoreAreFreeThanTheLogNeeds() {
        FileHandles handles = new FileHandles(free::get, nanos::get);
        assertThat(handles.haveRoom()).isTrue();

        free.set(FileHandles.RESERVED + 2);
        nanos.addAndGet(Duration.ofMillis(100).toNanos());
        assertThat(handles.haveRoom()).isTrue();
        assertThat(handles.haveRoom()).isTrue();
        assertThat(handles.haveRoom())
                .as("those taken since the last count are counted")
                .isFalse();

        free.set(1_000);
        assertThat(handles.haveRoom()).as("until the next count").isFalse();
        nanos.addAndGet(Duration.ofMillis(100).toNanos());
        assertThat(handles.haveRoom()).isTrue();
    }

    /** A member with few handles gets more connections than it has handles for. */
    @Tag("campaign")
    @Test
    void aMemberKeepsHandlesForItsLogSaysSoOnceAndGoesOnLater() throws Exception {
        List<String> command = Java.quick().running(MemberWithFewHandles.class);
        command.addAll(0, List.of("sh", "-c", "ulimit -n 200 && exec \"$@\"", "sh"));
        Process member = new ProcessBuilder(command).redirectErrorStream(true).start();
        List<Socket> flood = new ArrayList<>();
        try (BufferedReader said =
                new BufferedReader(new InputStreamReader(member.getInputStream(), StandardCharsets.UTF_8))) {
            HostPort address = HostPort.parse(next(said, "listens on "));
            for (int i = 0; i < 400; i++) {
                flood.add(new Socket(address.host(), address.port()));
            }
            command(member, "open files");
            assertThat(next(said, "opened ")).isEqualTo("20 files");
            for (Socket socket : flood) {
                socket.close();
            }
            command(member, "serve a peer");
            assertThat(next(said, "heard ")).isEqualTo("a peer");
            command(member, "count warnings");
            assertThat(next(said, "warned ")).isEqualTo("1 times");
        } finally {
            for (Socket socket : flood) {
                socket.close();
            }
            member.destroyForcibly().waitFor();
        }
    }

    /** A runtime image may have the modules of Java SE alone, and what Netty needs. */
    @Tag("campaign")
    @Test
    void aMemberWhoseJavaCannotCountHandlesIsReached() throws Exception {
        Process member = new ProcessBuilder(Java.quick()
                        .with("--limit-modules", "java.se,jdk.unsupported")
                        .running(MemberWithFewHandles.class))
                .redirectErrorStream(true)
                .start();
        try (BufferedReader said =
                new BufferedReader(new InputStreamReader(member.getInputStream(), StandardCharsets.UTF_8))) {
            next(said, "listens on ");
            command(member, "serve a peer");
            assertThat(next(said, "heard ")).isEqualTo("a peer");
        } finally {
            member.destroyForcibly().waitFor();
        }
    }

    private static void command(Process member, String line) throws IOException {
        member.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        member.getOutputStream().flush();
    }

    private static String next(BufferedReader said, String beginning) throws IOException {
        List<String> all = new ArrayList<>();
        for (String line = said.readLine(); line != null; line = said.readLine()) {
            all.add(line);
            if (line.startsWith(beginning)) {
                return line.substring(beginning.length());
            }
        }
        throw new AssertionError("ended before '" + beginning + "':\n" + String.join("\n", all));
    }
}
