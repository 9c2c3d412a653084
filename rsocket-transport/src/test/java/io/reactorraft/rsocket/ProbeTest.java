package io.reactorraft.rsocket;

import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.testkit.TransportNode;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

class ProbeTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    private final RSocketTransport transport = new RSocketTransport();

    @Test
    void aTakenPortIsFoundOutBeforeAnythingIsStarted() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            StepVerifier.create(transport.probe(address))
                    .expectErrorMatches(error -> error instanceof StartRefusedException refused
                            && refused.kind() == StartRefusedException.Kind.ADDRESS
                            && ("cannot listen on " + address + ": address already in use").equals(error.getMessage()))
                    .verify(SOON);
        }
    }

    @Test
    void aStartOnATakenPortGivesTheSameReason() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            StepVerifier.create(transport.start(TransportNode.identity("a", address), address))
                    .expectErrorMessage("cannot listen on " + address + ": address already in use")
                    .verify(SOON);
        } finally {
            transport.close().block(SOON);
        }
    }

    @Test
    void groupsThatStartTogetherDoNotTakeEachOtherForStrangers() {
        String address = "127.0.0.1:" + FreePorts.one();
        StepVerifier.create(Flux.range(0, 200)
                        .flatMap(group -> transport.probe(address).subscribeOn(Schedulers.parallel()), 200))
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void aPortIsProbedAgainOnceItMayBeFree() throws IOException {
        String address;
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + taken.getLocalPort();
            StepVerifier.create(transport.probe(address)).expectError().verify(SOON);
        }
        StepVerifier.create(transport.probe(address)).expectComplete().verify(SOON);
    }

    @Test
    void aFreePortIsLeftFree() {
        StepVerifier.create(transport.probe("127.0.0.1:0")).expectComplete().verify(SOON);
        StepVerifier.create(transport.probe("nonsense")).expectError().verify(SOON);
    }
}
