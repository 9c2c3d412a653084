package io.reactorraft.simulation.replicas;

import java.util.Locale;

/** The state machines that a program may have. */
enum Machine {
    APPLICATION,
    FIRST_PART,
    SECOND_PART;

    String partName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
