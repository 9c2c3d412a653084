package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.Lifetime;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.Cause;
import io.reactorraft.coordination.internal.store.proto.Remembered;
import io.reactorraft.coordination.internal.store.proto.Settings;
import io.reactorraft.coordination.internal.store.proto.SnapshotHeader;
import io.reactorraft.coordination.internal.store.proto.SnapshotPage;
import io.reactorraft.coordination.internal.store.proto.SnapshotPart;
import io.reactorraft.coordination.internal.store.proto.StoredChange;
import io.reactorraft.coordination.internal.store.proto.StoredEntry;
import io.reactorraft.coordination.internal.store.proto.StoredLifetime;
import io.reactorraft.coordination.internal.store.proto.StoredWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes and reads the snapshots of a {@link KeyValueStore}. It works a page at a time, so a whole snapshot is never in
 * memory.
 */
final class Snapshots {

    static final int FORMAT = 4;

    /** As {@link #FORMAT}, for a store that {@link KeyValueStore#awaitsLeap}. A release that would not leap refuses this format. */
    static final int RESTORED_FORMAT = 5;

    /** The oldest format that is read. It lacks lifetimes, the cause and the reach of changes, and the results of transactions. */
    static final int FIRST_FORMAT = 3;

    /** A page is closed once it has this many bytes, so it is at most one entry larger. */
    static final int PAGE_BYTES = 64 << 10;

    private static final int DOMAIN = 7;

    /** The approximate size of an item in a page, without its key and value. */
    private static final int ITEM_BYTES = 64;

    private Snapshots() {}

    /** The hash of what the header alone holds. */
    static long hash(long revision, long compacted, Settings settings) {
        return Digest.of(DOMAIN)
                .add(revision)
                .add(compacted)
                .add(settings.getVersion())
                .add(settings.getQuotaBytes())
                .add(settings.getHistory())
                .add(settings.getIdempotencyWindowMillis())
                .value();
    }

    /**
     * Emits a header and then the pages. The arguments never change, so each subscriber gets the same buffers, at its
     * own pace and on its own thread.
     */
    static Flux<ByteBuffer> write(
            SortedTree oldest,
            Change[] changes,
            RememberedResults.Captured remembered,
            List<StoredWriter> writers,
            Iterable<StoredLifetime> lifetimes,
            SnapshotHeader header) {
        return Flux.concat(
                Mono.fromSupplier(() -> buffer(SnapshotPart.newBuilder().setHeader(header))),
                Flux.defer(() -> pages(oldest.under(ByteString.EMPTY).iterator(), Snapshots::addEntry)),
                Flux.defer(() -> pages(Arrays.asList(changes).iterator(), Snapshots::addChange)),
                Flux.defer(() -> pages(remembered.oldestFirst(), Snapshots::addRemembered)),
                Flux.defer(() -> pages(writers.iterator(), Snapshots::addWriter)),
                Flux.defer(() -> pages(lifetimes.iterator(), Snapshots::addLifetime)));
    }

    /** Packs the items into pages. {@code add} puts one item into a page, and returns its size in bytes. */
    private static <T> Flux<ByteBuffer> pages(Iterator<T> items, BiFunction<SnapshotPage.Builder, T, Integer> add) {
        return Flux.generate(sink -> {
            if (!items.hasNext()) {
                sink.complete();
                return;
            }
            SnapshotPage.Builder page = SnapshotPage.newBuilder();
            int bytes = 0;
            while (items.hasNext() && bytes < PAGE_BYTES) {
                bytes += ITEM_BYTES + add.apply(page, items.next());
            }
            sink.next(buffer(SnapshotPart.newBuilder().setPage(page)));
        });
    }

    private static int addEntry(SnapshotPage.Builder page, StoreView.Entry entry) {
        Versioned current = entry.value();
        StoredEntry.Builder stored = StoredEntry.newBuilder()
                .setKey(entry.key())
                .setValue(current.value())
                .setRevision(current.revision());
        page.addEntries(
                current.lifetime() == null
                        ? stored
                        : stored.setLifetime(current.lifetime().stored()));
        return entry.key().size() + current.value().size();
    }

    private static int addChange(SnapshotPage.Builder page, Change change) {
        StoredChange.Builder stored = StoredChange.newBuilder()
                .setKey(change.key())
                .setRevision(change.revision())
                .setCause(change.cause())
                .setReach(change.reach());
        Versioned value = change.value();
        if (value != null) {
            stored.setValue(value.value());
            if (value.lifetime() != null) {
                stored.setLifetime(value.lifetime().stored());
            }
        }
        page.addChanges(stored);
        return change.key().size() + (value == null ? 0 : value.value().size());
    }

    private static int addRemembered(SnapshotPage.Builder page, Remembered result) {
        page.addRemembered(result);
        return result.getSerializedSize();
    }

    private static int addWriter(SnapshotPage.Builder page, StoredWriter writer) {
        page.addWriters(writer);
        return writer.getSerializedSize();
    }

    private static int addLifetime(SnapshotPage.Builder page, StoredLifetime lifetime) {
        page.addLifetimes(lifetime);
        return lifetime.getSerializedSize();
    }

    private static ByteBuffer buffer(SnapshotPart.Builder part) {
        return ByteBuffer.wrap(part.build().toByteArray());
    }

    /**
     * Rebuilds a store from the buffers of a snapshot. It refuses an inconsistent snapshot, because a store that has
     * lost an entry must not start as if it were complete.
     */
    static final class Loader {
        private final KeyTable keys;
        private final History history;
        private final IdempotencyTable idempotency;
        private final Writers writers;
        private @Nullable SnapshotHeader header;
        private SortedTree oldest = SortedTree.empty();
        private long oldestHash;
        private boolean began;
        private byte[] lastKey = new byte[0];

        /** Takes the components to fill, which must be empty. */
        Loader(KeyTable keys, History history, IdempotencyTable idempotency, Writers writers) {
            this.keys = keys;
            this.history = history;
            this.idempotency = idempotency;
            this.writers = writers;
        }

        void add(ByteBuffer buffer) {
            SnapshotPart part = parse(buffer);
            if (part.hasHeader() && header == null) {
                header = known(part.getHeader());
                idempotency.reset(header.getForgottenUntilMillis());
            } else if (part.hasPage() && header != null) {
                SnapshotPage page = part.getPage();
                page.getEntriesList().forEach(this::add);
                page.getChangesList().forEach(this::add);
                page.getRememberedList().forEach(this::add);
                page.getWritersList().forEach(writers::add);
                page.getLifetimesList().forEach(this::add);
            } else {
                throw damaged("a part of kind " + part.getPartCase() + " after "
                        + (header == null ? "nothing" : oldest.size() + " entries"));
            }
        }

        private void add(StoredEntry entry) {
            byte[] key = entry.getKey().toByteArray();
            if (Arrays.compareUnsigned(lastKey, key) >= 0 || began) {
                throw damaged("keys out of order after " + oldest.size() + " entries");
            }
            lastKey = key;
            Versioned value = new Versioned(
                    entry.getValue(),
                    entry.getRevision(),
                    entry.hasLifetime() ? Lifetime.of(entry.getLifetime()) : null);
            keys.restore(entry.getKey(), value);
            oldest = keys.tree();
            oldestHash += Versioned.hash(entry.getKey(), value.revision(), value.valueHash());
        }

        private void add(StoredChange change) {
            begin();
            long expected = history.nextRevision(!change.hasValue());
            if (change.getRevision() != expected) {
                throw damaged("revision " + change.getRevision() + " after " + (expected - 1));
            }
            Lifetime lifetime = change.hasLifetime() ? Lifetime.of(change.getLifetime()) : null;
            Versioned value =
                    change.hasValue() ? new Versioned(change.getValue(), change.getRevision(), lifetime) : null;
            if (change.getCause() == Cause.UNRECOGNIZED) {
                throw damaged("a change with the cause " + change.getCauseValue());
            }
            keys.apply(new Change(change.getRevision(), change.getKey(), value, change.getCause(), change.getReach()));
        }

        private void add(StoredLifetime lifetime) {
            begin();
            keys.restore(lifetime);
        }

        private void add(Remembered remembered) {
            if (idempotency.knows(remembered.getKey())) {
                throw damaged("an idempotency key for the second time after " + idempotency.size());
            }
            idempotency.add(remembered);
        }

        /** Starts the history, once all entries of the oldest tree are loaded. */
        private void begin() {
            if (!began) {
                began = true;

                history.reset(required().getCompacted(), oldest, oldestHash);
            }
        }

        /** The header, once everything that it announces is there. */
        SnapshotHeader whole() {
            SnapshotHeader announced = required();
            begin();
            require("entries", oldest.size(), announced.getEntries());
            require("changes", history.size(), announced.getChanges());
            require("idempotency keys", idempotency.size(), announced.getRemembered());
            require("writers", writers.size(), announced.getWriters());
            require("lifetimes", keys.lifetimeCount(), announced.getLifetimes());
            require("revisions", history.last(), announced.getRevision());
            return announced;
        }

        /** Checks that the loaded state has the hash which the header records. */
        void requireHash(long loaded) {
            if (loaded != required().getHash()) {
                throw damaged("its hash is " + Long.toHexString(loaded) + " where its header says "
                        + Long.toHexString(required().getHash()));
            }
        }

        private static void require(String what, long found, long announced) {
            if (found != announced) {
                throw damaged(found + " " + what + " where its header says " + announced);
            }
        }

        private SnapshotHeader required() {
            if (header == null) {
                throw damaged("no header");
            }
            return header;
        }

        private static SnapshotHeader known(SnapshotHeader header) {
            if (header.getFormat() >= FIRST_FORMAT && header.getFormat() <= RESTORED_FORMAT) {
                return header;
            }
            boolean older = header.getFormat() < FIRST_FORMAT;
            throw new IllegalStateException((older ? "an older" : "a newer") + " version wrote the snapshot, in format "
                    + header.getFormat() + ", and this one reads the formats " + FIRST_FORMAT + " to " + RESTORED_FORMAT
                    + ": run the version that wrote it"
                    + (older ? "" : ", or a later one"));
        }

        private static SnapshotPart parse(ByteBuffer buffer) {
            try {
                return SnapshotPart.parseFrom(ByteString.copyFrom(buffer));
            } catch (InvalidProtocolBufferException unreadable) {
                throw new UncheckedIOException("the snapshot of the key-value store is damaged", unreadable);
            }
        }

        private static IllegalStateException damaged(String what) {
            return new IllegalStateException("the snapshot of the key-value store is damaged: " + what);
        }
    }
}
