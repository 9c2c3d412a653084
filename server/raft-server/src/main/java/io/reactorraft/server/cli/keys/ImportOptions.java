package io.reactorraft.server.cli.keys;

import io.reactorraft.server.cli.options.FlagValues;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags with which {@code import} accepts a file that it would otherwise refuse. */
final class ImportOptions {

    @Option(
            names = "--skip-invalid",
            fallbackValue = FlagValues.YES,
            description = "Leaves out the keys that this store cannot hold, and names them.")
    boolean skipInvalid;

    @Option(
            names = "--allow-empty-values",
            fallbackValue = FlagValues.YES,
            description = "Accepts an export of etcd in which no key has a value.")
    boolean allowEmptyValues;

    @Mixin
    final BinaryFlag binary = new BinaryFlag();
}
