package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.reactorraft.LogLines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class ChosenAddressTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @Test
    void theAddressHasTheHostAtWhichTheNodeListens() {
        StepVerifier.create(ChosenAddress.towards("", "127.0.0.2:7005", 0))
                .expectNext("127.0.0.2:7005")
                .verifyComplete();
    }

    @Test
    void theAddressIsNeverAWildcard() {
        StepVerifier.create(ChosenAddress.towards("localhost", "0.0.0.0:7005", 0))
                .assertNext(address -> assertThat(address).endsWith(":7005").doesNotStartWith("0."))
                .verifyComplete();
    }

    @Test
    void aTakenPortIsAvoidedUnlessThatPortIsSet() throws IOException {
        URI first = URI.create("tcp://" + ChosenAddress.towards("", null, 0).block(SOON));
        try (ServerSocket taken = new ServerSocket(first.getPort(), 1, InetAddress.getByName(first.getHost()))) {
            StepVerifier.create(ChosenAddress.towards("", null, 0))
                    .expectNextMatches(next -> !next.equals(first.getAuthority()))
                    .verifyComplete();
            StepVerifier.create(ChosenAddress.towards("", null, taken.getLocalPort()))
                    .expectNext(first.getAuthority())
                    .verifyComplete();
        }
    }

    @Test
    void portZeroGivesAFreePortForBothTheAddressAndTheListener() {
        String address =
                String.valueOf(ChosenAddress.towards("", "127.0.0.1:0", 7005).block(SOON));
        assertThat(address).matches("127\\.0\\.0\\.1:[1-9]\\d+").doesNotEndWith(":7005");
        assertThat(ChosenAddress.listener("127.0.0.1:0", address)).isEqualTo(address);
        assertThat(ChosenAddress.listener("0.0.0.0:0", "10.0.0.1:40123")).isEqualTo("0.0.0.0:40123");
        assertThat(ChosenAddress.listener("0.0.0.0:7001", "10.0.0.1:80")).isEqualTo("0.0.0.0:7001");
    }

    @Test
    void anOuterAddressThatIsChosenForAStoreOnLoopbackIsLogged() {
        Mono<String> chosen = ChosenAddress.towards("localhost", null, 7005);
        String address = String.valueOf(chosen.block(SOON));
        assumeFalse(address.startsWith("127."), "this machine has no outer address");

        assertThat(LogLines.of(ChosenAddress.class, chosen::block))
                .singleElement()
                .asString()
                .contains(address, "reactor-raft.listen");
    }
}
