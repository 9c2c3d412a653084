package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {

    @Test
    void portsAreFreeDifferentAndBelowTheRangeOfOutgoingConnections() {
        List<Integer> ports = FreePorts.find(9, new Random(1));
        assertThat(ports).doesNotHaveDuplicates().hasSize(9);
        assertThat(ports).allMatch(port -> port >= FreePorts.LOWEST && port < FreePorts.HIGHEST);
    }

    @Test
    void aPortThatIsTakenIsPassedOver() throws IOException {
        int first = FreePorts.find(1, new Random(7)).get(0);
        try (ServerSocket taken = new ServerSocket(first, 1, InetAddress.getLoopbackAddress())) {
            assertThat(FreePorts.find(1, new Random(7))).doesNotContain(taken.getLocalPort());
        }
    }

    @Test
    void aPortOnWhichNobodyListensYetIsNotGivenAgain() {
        assertThat(IntStream.range(0, 250).map(i -> FreePorts.one())).doesNotHaveDuplicates();
    }

    @Test
    void anotherJvmIsGivenOtherPorts() throws IOException, InterruptedException {
        List<Integer> ours = FreePorts.find(250);
        Process other = new ProcessBuilder(Java.quick().running(PrintsPorts.class)).start();

        try (BufferedReader theirs = other.inputReader()) {
            assertThat(theirs.lines().map(Integer::valueOf)).hasSize(250).doesNotContainAnyElementsOf(ours);
        }
        assertThat(other.waitFor()).isZero();
    }

    @Test
    void aBlockHasOneOwnerUntilItIsClosed() throws IOException {
        int first = FreePorts.one();

        try (PortBlock claimed = PortBlock.claim(first, 1)) {
            assertThat(claimed).isNotNull();
            assertThat(PortBlock.claim(first, 1)).isNull();
        }
        try (PortBlock again = PortBlock.claim(first, 1)) {
            assertThat(again).isNotNull();
        }
    }

    @Test
    void morePortsThanABlockHasAreFound() {
        assertThat(FreePorts.find(PortBlock.SIZE)).hasSize(PortBlock.SIZE).doesNotHaveDuplicates();
    }

    static final class PrintsPorts {
        public static void main(String[] arguments) {
            FreePorts.find(250).forEach(System.out::println);
        }
    }
}
