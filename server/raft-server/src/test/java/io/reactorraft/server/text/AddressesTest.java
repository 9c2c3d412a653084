package io.reactorraft.server.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {

    @ParameterizedTest
    @ValueSource(strings = {"localhost:0", "db.example.org:65535", "127.0.0.1:8001", "[::1]:8001"})
    void readsWhatItShows(String text) {
        assertThat(Addresses.parse(text)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "8001",
                ":8001",
                "localhost",
                "localhost:",
                "localhost:65536",
                "localhost:-1",
                "::1:80",
                "localhost:http",
                "[]:1",
                "http://localhost:8001",
                "${HOST}:8001",
                "local host:8001"
            })
    void showsWhatItCannotRead(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.parse(text))
                .withMessageContaining("'" + text + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {" localhost:8001\r", "\"localhost:8001\"", "localhost : 8001"})
    void readsWhatPeopleType(String text) {
        assertThat(Addresses.parse(text)).hasToString("localhost:8001");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:1", "127.0.0.1:1", "127.3.2.1:1", "[::1]:1"})
    void knowsLoopback(String text) throws UnknownHostException {
        assertThat(Addresses.isLoopback(Addresses.parse(text))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:1", "[::]:1", "*:1", "192.0.2.1:1"})
    void wildcardAndRemoteAddressesAreNotLoopback(String text) throws UnknownHostException {
        assertThat(Addresses.isLoopback(Addresses.parse(text))).isFalse();
    }

    /** During an outage of the name service, for instance. */
    @Test
    void doesNotGuessWhereAnUnknownHostIs() {
        assertThatExceptionOfType(UnknownHostException.class)
                .isThrownBy(() -> Addresses.isLoopback(Addresses.parse("no-such-host.invalid:1")));
    }

    @Test
    void aWildcardIsNobodysAddress() {
        assertThat(Addresses.parse("0.0.0.0:1").isWildcard()).isTrue();
        assertThat(Addresses.parse("[::]:1").isWildcard()).isTrue();
        assertThat(Addresses.parse("127.0.0.1:1").isWildcard()).isFalse();
        assertThat(Addresses.parse("127.0.0.1:0").withPort(7)).hasToString("127.0.0.1:7");
    }
}
