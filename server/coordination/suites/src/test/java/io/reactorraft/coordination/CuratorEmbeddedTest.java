package io.reactorraft.coordination;

class CuratorEmbeddedTest extends CuratorSuite {
    private static final Form FORM = Members.shared();

    @Override
    Form form() {
        return FORM;
    }
}
