package io.reactorraft.integration;

import java.util.List;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The data of the latest release opens. Each run of CI checks that. */
@ParameterizedClass
@MethodSource("releases")
class ReleasedDataTest extends ReleasedDataContract {
    ReleasedDataTest(Released released) {
        super(released);
    }

    static List<Released> releases() {
        return List.of(Released.latest());
    }
}
