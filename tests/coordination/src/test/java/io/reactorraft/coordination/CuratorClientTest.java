package io.reactorraft.coordination;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class CuratorClientTest extends CuratorSuite {
    private static final Form FORM = Clients.shared();

    @Override
    Form form() {
        return FORM;
    }
}
