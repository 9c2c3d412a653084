package io.reactorraft.coordination;

import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class ClientContractTest extends CoordinationContract {
    ClientContractTest() {
        super(Clients.shared());
    }
}
