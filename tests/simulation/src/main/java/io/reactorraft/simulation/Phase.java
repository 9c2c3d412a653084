package io.reactorraft.simulation;

/** The kinds of work of a script's node, in the order in which {@code stabilize} has them done. */
enum Phase {
    READY("handling Ready"),
    MESSAGES("receiving messages"),
    APPEND("processing append thread"),
    APPLY("processing apply thread");

    private final String heading;

    Phase(String heading) {
        this.heading = heading;
    }

    String headingFor(ScriptedNode node) {
        return "> " + node.id() + " " + heading;
    }
}
