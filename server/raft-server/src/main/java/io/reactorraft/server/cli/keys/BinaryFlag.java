package io.reactorraft.server.cli.keys;

import com.google.protobuf.ByteString;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.text.Base64Text;
import picocli.CommandLine.Option;

/** {@code --binary}. Without it, a file must not have plain text in the field {@code value}, where it would pass for base64. */
final class BinaryFlag {
    @Option(
            names = "--binary",
            fallbackValue = FlagValues.YES,
            description = "Accepts a 'value' that is not clearly text in base64. Many words are valid"
                    + " base64 by accident, so write plain text in 'text'. The exports of range and of etcd need"
                    + " no flag.")
    boolean isSet;

    /** Throws an {@link IllegalArgumentException} unless the value is text, or the flag is set. The message does not show the value. */
    void check(String base64, ByteString decoded) {
        require(Base64Text.isEncodedText(base64, decoded));
    }

    /** Consul has no field for plain text, so nearly every export has short values without padding. */
    void checkOfConsul(String base64, ByteString decoded) {
        require(Base64Text.isProbablyEncodedText(base64, decoded));
    }

    private void require(boolean isEncodedText) {
        if (!isSet && !isEncodedText) {
            throw new IllegalArgumentException("'value' is read as base64, but may be plain text: write plain"
                    + " text as 'text', or add --binary if the value is really base64");
        }
    }
}
