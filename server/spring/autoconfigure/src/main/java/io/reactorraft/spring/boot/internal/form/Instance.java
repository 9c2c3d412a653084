package io.reactorraft.spring.boot.internal.form;

import java.util.function.Supplier;

/** This instance of the application, for beans that work with a node and without one. Thread-safe. */
public record Instance(Form form, Supplier<String> currentId) {
    /** The id under which other instances know this instance now. */
    public String id() {
        return currentId.get();
    }
}
