package io.reactorraft.spring.boot.internal.tables;

import io.reactorraft.coordination.table.TableSettings;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/** The classes that the application keeps in its tables. Thread-safe. */
public final class DeclaredClasses {
    private final Set<Class<?>> classes = new CopyOnWriteArraySet<>();

    /** Returns settings that note each class, since the tables ask for its codec when it is declared. */
    public TableSettings notedIn(TableSettings settings) {
        return settings.withCodecs(type -> {
            classes.add(type);
            return settings.codecs().apply(type);
        });
    }

    public boolean hasClassOf(Object value) {
        return classes.stream().anyMatch(type -> type.isInstance(value));
    }
}
