package io.reactorraft.server.cli.keys;

import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.server.cli.options.FlagValues;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The flags that say how {@code import} reads a file. */
final class ImportOptions {

    /** The format is not detected, because <code>{"key":"a","text":"b"}</code> is a flat object as well as an entry of an export. */
    @Option(
            names = "--flat",
            fallbackValue = FlagValues.YES,
            description = "Reads a JSON object of settings, and joins nested names with slashes to make the keys.")
    boolean isFlat;

    @Option(
            names = "--strip-prefix",
            paramLabel = "PREFIX",
            description = "Removes this beginning from each key. All keys must have it.")
    String stripPrefix = "";

    @Option(
            names = "--add-prefix",
            paramLabel = "PREFIX",
            converter = NewPrefix.class,
            description = "Puts this before each key, after --strip-prefix.")
    String addPrefix = "";

    @Option(
            names = "--skip-invalid",
            fallbackValue = FlagValues.YES,
            description = "Leaves out the keys that this store cannot hold, and names them.")
    boolean skipInvalid;

    @Option(
            names = "--allow-empty-values",
            fallbackValue = FlagValues.YES,
            description = "Accepts an export of etcd in which no key has a value. Such an export may have been made"
                    + " with --keys-only by mistake.")
    boolean allowEmptyValues;

    @Mixin
    final BinaryFlag binary = new BinaryFlag();

    /** An empty prefix most likely comes from an unset variable, and the import would overwrite the keys that it was to copy. */
    static final class NewPrefix implements ITypeConverter<String> {
        @Override
        public String convert(String prefix) {
            if (prefix.isEmpty()) {
                throw new TypeConversionException("it is empty; leave the flag out to add nothing");
            }
            try {
                return Key.prefix(prefix).toStringUtf8();
            } catch (IllegalArgumentException invalid) {
                throw new TypeConversionException(invalid.getMessage());
            }
        }
    }
}
