package io.reactorraft.rsocket.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spi.internal.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OwnNameTest {

    @Test
    void aNameThatOnlyThisMachineReachesIsToldWithWhatHelps() throws UnknownHostException {
        InetAddress ofDebian = InetAddress.getByAddress(new byte[] {127, 0, 1, 1});
        assertThat(OwnName.warning(new HostPort("host1", 7001), ofDebian))
                .isEqualTo("'host1' is 127.0.1.1 on this machine, so members on other machines cannot reach this one;"
                        + " listen on 0.0.0.0:7001 instead");
    }

    @Test
    void aNameThatOthersReachIsFine() throws UnknownHostException {
        InetAddress reachable = InetAddress.getByAddress(new byte[] {10, 0, 0, 1});
        assertThat(OwnName.warning(new HostPort("host1", 7001), reachable)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "LocalHost", "n1.localhost", "127.0.0.1", "127.0.0.2", "::1"})
    void anExplicitLocalAddressCausesNoWarning(String host) {
        assertThat(OwnName.warning(new HostPort(host, 7001), InetAddress.getLoopbackAddress()))
                .isNull();
    }
}
