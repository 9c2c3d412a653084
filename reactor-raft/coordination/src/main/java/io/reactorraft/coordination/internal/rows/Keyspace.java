package io.reactorraft.coordination.internal.rows;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.StoreView;
import java.util.ArrayList;
import java.util.List;

/** The kinds of rows. The first byte of each key says which it is, so these bytes must never change. */
public enum Keyspace {
    /** The table's name and the row's key. The value is the id of a shape, and the codec's bytes. */
    ROWS('R'),
    /** The keyspace and name of a type, and the id of a shape. The value is a {@code StoredShape}. */
    SHAPES('S'),
    /** An idempotency key. The value is a {@code StoredOnce}. */
    ONCE('O'),
    /** The name of a payload's type, the due time and the timer's id. The value is the payload, stored like a row. */
    TIMERS('T'),
    /** A timer's id. The value is a {@code StoredMessage}, which leads to the timer. */
    TIMER_IDS('I'),
    /** The id of a timer whose latest attempt has failed. The value is empty. In nearly full tables, only some have this row. */
    FAILING_TIMERS('F'),
    /** The revision and the epoch of an event's commit. The value is a {@code StoredMessage}. */
    EVENTS('E'),
    /** The id of a member. The value is the size of its heap. */
    HEAPS('H'),
    /** Only below {@link #SHAPES}: the keyspace and a name that was added before its release had declared all names. The value is empty. */
    UNCHECKED('U'),
    /** One row with an empty name, whose value is the default quota. */
    QUOTA('Q');

    private final byte first;

    Keyspace(char first) {
        this.first = (byte) first;
    }

    public Span all() {
        return Span.under(new byte[] {first});
    }

    public boolean has(ByteString key) {
        return key.byteAt(0) == first;
    }

    public byte[] key(byte[] rest) {
        return KeyBytes.concat(new byte[] {first}, rest);
    }

    public byte[] key(String name) {
        return key(KeyBytes.of(name));
    }

    /** Returns the key for an id that the application or its caller has chosen. */
    public byte[] keyOfId(String what, String id) {
        if (id.isEmpty() || id.length() > Limits.MAX_NAME) {
            throw new RaftException.Rejected(what + " has 1 to " + Limits.MAX_NAME + " characters, got " + id.length());
        }
        return key(id);
    }

    /** Lists the names that follow this prefix in any key. It costs one lookup for each name. */
    public static List<String> namesUnder(SortedTree tree, byte[] prefix) {
        List<String> names = new ArrayList<>();
        for (Span rest = Span.under(prefix); ; ) {
            StoreView.Entry next = rest.firstIn(tree);
            if (next == null) {
                return names;
            }
            String name = KeyBytes.readText(next.key().substring(prefix.length).asReadOnlyByteBuffer());
            names.add(name);
            rest = rest.from(
                    Span.under(KeyBytes.concat(prefix, KeyBytes.of(name))).until());
        }
    }
}
