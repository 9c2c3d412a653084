package io.reactorraft.coordination;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class CuratorEmbeddedTest extends CuratorSuite {
    private static final Form FORM = Members.shared();

    @Override
    Form form() {
        return FORM;
    }
}
