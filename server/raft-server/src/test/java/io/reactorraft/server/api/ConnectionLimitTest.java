package io.reactorraft.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.api.ConnectionLimit.Place;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionLimitTest {

    /** A quiet member has 32 files open. */
    @ParameterizedTest
    @CsvSource({
        "-1,12000",
        "9223372036854775807,12000",
        "20000,12000",
        "4096,3824",
        "1024,752",
        "256,176",
        "100,20",
        "10,1"
    })
    void theMemberKeepsSomeFilesForItself(long files, int connections) {
        ConnectionLimit limit = ConnectionLimit.ofFiles(files);
        assertThat(limit.limit()).isEqualTo(connections);
        assertThat(limit.refusal(Place.SPARE))
                .startsWith(connections + " connections")
                .contains(connections < 12_000 ? "ulimit" : "");
    }

    @ParameterizedTest
    @CsvSource({"20000, 256, 7281, -Xmx", "20000, 512, 12000, a member takes", "1024, 256, 752, ulimit"})
    void connectionsTakeAQuarterOfTheHeapAtMost(long files, long mebibytes, int connections, String advice) {
        ConnectionLimit limit = ConnectionLimit.of(files, mebibytes << 20);

        assertThat(limit.limit()).isEqualTo(connections);
        assertThat(limit.refusal(Place.SPARE)).contains(advice);
    }

    @Test
    void someMoreAreToldAndTheRestIsClosed() {
        ConnectionLimit limit = new ConnectionLimit(2, "full");
        assertThat(limit.enter(null)).isEqualTo(Place.REGULAR);
        assertThat(limit.enter(null)).isEqualTo(Place.REGULAR);
        for (int i = 0; i < ConnectionLimit.SPARE_CONNECTIONS; i++) {
            assertThat(limit.enter(null)).isEqualTo(Place.SPARE);
        }
        assertThat(limit.enter(null)).isEqualTo(Place.NONE);
        for (int i = 0; i < ConnectionLimit.SPARE_CONNECTIONS + 2; i++) {
            limit.leave(null);
        }
        assertThat(limit.enter(null)).isEqualTo(Place.REGULAR);
    }

    @Test
    void oneAddressLeavesPlacesForOthers() {
        ConnectionLimit limit = new ConnectionLimit(80, "full");
        SocketAddress flood = new InetSocketAddress("10.0.0.1", 1);
        for (int i = 0; i < 70; i++) {
            assertThat(limit.enter(flood)).isEqualTo(Place.REGULAR);
        }
        assertThat(limit.enter(flood)).isEqualTo(Place.SPARE_OF_ADDRESS);
        assertThat(limit.refusal(Place.SPARE_OF_ADDRESS)).startsWith("70 connections of this address");
        assertThat(limit.enter(new InetSocketAddress("10.0.0.2", 1))).isEqualTo(Place.REGULAR);
        limit.leave(flood);
        limit.leave(flood);
        assertThat(limit.enter(flood)).isEqualTo(Place.REGULAR);
        for (int i = 0; i < ConnectionLimit.SPARE_CONNECTIONS; i++) {
            limit.enter(flood);
        }
        assertThat(limit.enter(flood)).as("it does not get all that is left").isEqualTo(Place.NONE);
    }
}
