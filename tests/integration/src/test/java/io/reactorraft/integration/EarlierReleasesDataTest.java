package io.reactorraft.integration;

import java.util.List;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The data of each release before the latest one opens. */
@ParameterizedClass
@MethodSource("releases")
class EarlierReleasesDataTest extends ReleasedDataContract {
    EarlierReleasesDataTest(Released released) {
        super(released);
    }

    static List<Released> releases() {
        return Released.all().subList(0, Released.all().size() - 1);
    }
}
