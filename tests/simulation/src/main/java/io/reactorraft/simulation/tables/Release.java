package io.reactorraft.simulation.tables;

import io.reactorraft.coordination.table.StoredName;
import org.jspecify.annotations.Nullable;

/** The two releases of an application. Each has one class for its rows, timers, events and requests, and the new class adds a property. */
public enum Release {
    OLD(OldParcel.class),
    NEW(NewParcel.class);

    private final Class<? extends Parcel> type;

    /** Gives the checks access to both classes. */
    interface Parcel {
        String token();

        default @Nullable String label() {
            return null;
        }
    }

    @StoredName("Parcel")
    record OldParcel(String token) implements Parcel {}

    @StoredName("Parcel")
    record NewParcel(String token, @Nullable String label) implements Parcel {}

    Release(Class<? extends Parcel> type) {
        this.type = type;
    }

    @SuppressWarnings("unchecked") // a release only stores what its own method `parcel` returns
    Class<Parcel> type() {
        return (Class<Parcel>) type;
    }

    /** The old release drops the label. */
    Parcel parcel(String token, @Nullable String label) {
        return this == OLD ? new OldParcel(token) : new NewParcel(token, label);
    }
}
