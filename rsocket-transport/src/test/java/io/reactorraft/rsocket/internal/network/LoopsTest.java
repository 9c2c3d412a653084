package io.reactorraft.rsocket.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.rsocket.NothingIsLeftTest;
import io.reactorraft.rsocket.fixtures.SocketPair;
import io.reactorraft.rsocket.internal.frames.Purpose;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class LoopsTest {

    @Test
    void withoutIoUringOnTheClassPathReactorNettyChooses() {
        assertThat(Loops.prefersNative(false, Loops.classLoader())).isTrue();
    }

    @Test
    void ioUringThatTheApplicationBroughtIsUsedOnlyWhereItIsChosen() {
        ClassLoader application = new ClassLoader(Loops.classLoader()) {
            @Override
            public URL getResource(String name) {
                return super.getResource(name.endsWith("/IoUring.class") ? "io/netty/channel/Channel.class" : name);
            }
        };

        assertThat(Loops.prefersNative(true, application)).isTrue();
        assertThat(Loops.prefersNative(false, application)).isFalse();
    }

    @Test
    void loopsThatDoNotPreferANativeTransportUseNioThreads() {
        Loops loops = new Loops(1, SocketPair.SOON, false);
        try {
            String thread = Mono.<String>create(sink -> loops.execute(
                            () -> sink.success(Thread.currentThread().getName())))
                    .block(SocketPair.SOON);
            assertThat(thread).contains("nio");
        } finally {
            loops.close(SocketPair.SOON).block(SocketPair.SOON);
        }
    }

    @ParameterizedTest
    @EnumSource(Purpose.class)
    void aDialThatComesAfterTheCloseFailsAndStartsNoThread(Purpose purpose) throws IOException {
        Loops loops = new Loops(2, SocketPair.SOON, true);
        loops.close(SocketPair.SOON).block(SocketPair.SOON);

        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            StepVerifier.create(loops.clientFor(purpose)
                            .host("127.0.0.1")
                            .port(listener.getLocalPort())
                            .connect())
                    .expectError()
                    .verify(SocketPair.SOON);
        }
        NothingIsLeftTest.awaitNoThreadOfOurs();
    }
}
