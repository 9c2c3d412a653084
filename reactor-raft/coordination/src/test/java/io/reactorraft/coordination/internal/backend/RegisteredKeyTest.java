package io.reactorraft.coordination.internal.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegisteredKeyTest {
    @ParameterizedTest
    @CsvSource({"8, has ended with another session", "0, has expired", "-1, has expired or has ended with a session"})
    void theWarningNamesOneCauseOnlyIfTheOwnerIsKnown(long owner, String cause) {
        List<String> warnings = new ArrayList<>();
        RegisteredKey key = new RegisteredKey(7, false, warnings::add);

        key.see(KeyState.present(owner));
        key.see(KeyState.ENDED);

        assertThat(warnings).endsWith(cause + ", and is being put back");
        assertThat(key.isDue()).isTrue();
    }
}
