package io.reactorraft.coordination;

import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class EmbeddedContractTest extends CoordinationContract {
    EmbeddedContractTest() {
        super(Members.shared());
    }
}
