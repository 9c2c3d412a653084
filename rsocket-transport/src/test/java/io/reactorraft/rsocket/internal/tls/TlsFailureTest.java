package io.reactorraft.rsocket.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsFailureTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Received fatal alert: certificate_unknown | it does not accept our certificate (certificate_unknown)",
                "error:10000416:SSL routines:OPENSSL_internal:SSLV3_ALERT_CERTIFICATE_UNKNOWN"
                        + " | it does not accept our certificate (certificate_unknown)",
                "error:10000418:SSL routines:OPENSSL_internal:TLSV1_ALERT_UNKNOWN_CA"
                        + " | it does not accept our certificate (unknown_ca)",
                "Received fatal alert: handshake_failure | it ended the handshake (handshake_failure)",
                "error:10000410:SSL routines:OPENSSL_internal:SSLV3_ALERT_HANDSHAKE_FAILURE"
                        + " | it ended the handshake (handshake_failure)",
                "Empty client certificate chain | it shows no certificate",
                "Insufficient buffer remaining for AEAD cipher fragment (2). Needs to be more than tag size (16)"
                        + " | it ended the handshake",
            })
    void eachLibrarysWordsAreTheSameToTheOperator(String message, String reason) {
        assertThat(TlsFailure.reason(new SSLHandshakeException(message))).isEqualTo(reason);
    }
}
