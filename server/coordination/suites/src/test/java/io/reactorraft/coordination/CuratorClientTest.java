package io.reactorraft.coordination;

class CuratorClientTest extends CuratorSuite {
    private static final Form FORM = Clients.shared();

    @Override
    Form form() {
        return FORM;
    }
}
