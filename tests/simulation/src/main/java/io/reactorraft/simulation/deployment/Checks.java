package io.reactorraft.simulation.deployment;

/** The checks that every instance reports to. */
record Checks(Groups groups, Writes writes, Holders holders) {

    static Checks of(Stage stage) {
        Writes writes = new Writes(stage.world());
        return new Checks(new Groups(stage, writes), writes, new Holders(stage));
    }
}
