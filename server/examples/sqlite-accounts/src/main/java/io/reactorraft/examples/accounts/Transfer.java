package io.reactorraft.examples.accounts;

import io.reactorraft.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The only command. It is not idempotent: a transfer that is applied twice moves the money twice. */
public record Transfer(String from, String to, int cents, String purpose) {
    private static final int MAX_CHARACTERS = 5000;

    public Transfer {
        if (cents < 1 || from.length() + to.length() + purpose.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    "a transfer has at least 1 cent, and at most " + MAX_CHARACTERS + " characters");
        }
    }

    /** A command is one transfer, and a buffer of a snapshot has many. */
    static ByteBuffer encode(List<Transfer> transfers) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            for (Transfer transfer : transfers) {
                out.writeUTF(transfer.from);
                out.writeUTF(transfer.to);
                out.writeInt(transfer.cents);
                out.writeUTF(transfer.purpose);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    static List<Transfer> decode(ByteBuffer bytes) {
        List<Transfer> transfers = new ArrayList<>();
        try (var in = new DataInputStream(new ByteArrayInputStream(Codec.bytes().decode(bytes)))) {
            while (in.available() > 0) {
                transfers.add(new Transfer(in.readUTF(), in.readUTF(), in.readInt(), in.readUTF()));
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return transfers;
    }
}
