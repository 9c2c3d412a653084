package io.reactorraft.spring.boot.internal.form;

import java.util.function.Supplier;

/** This instance of the application, for beans that work with a node and without one. Thread-safe. */
public final class Instance {
    private final Form form;
    private final Supplier<String> id;

    public Instance(Form form, Supplier<String> id) {
        this.form = form;
        this.id = id;
    }

    /** The id under which other instances know this instance now. */
    public String id() {
        return id.get();
    }

    public Form form() {
        return form;
    }
}
