package io.reactorraft.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerTlsTest {

    @ParameterizedTest
    @CsvSource({"EC,256,true", "RSA,512,true", "RSASSA-PSS,512,false", "Ed25519,255,false"})
    void boringSslIsGivenOnlyKeysThatItCanUse(String algorithm, int bits, boolean usable)
            throws GeneralSecurityException {
        SslProvider expected = usable && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits); // an RSA key of the default size takes seconds
        PrivateKey key = generator.generateKeyPair().getPrivate();
        assertThat(ServerTls.provider(key, false)).isEqualTo(expected);
        assertThat(ServerTls.provider(key, true)).isEqualTo(SslProvider.JDK);
    }
}
