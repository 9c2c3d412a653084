package io.reactorraft.peers.store;

import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.StoreMember;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** What the stores of both systems share: the options of RocksDB, and the layout of the keys. */
final class Rocks {
    static final byte[] COUNT = bytes(StoreMember.COUNT_KEY);
    private static final byte[] NO_VALUE = {};

    private Rocks() {}

    /** Without this, each killed process would leave RocksDB's library in the temporary directory. */
    static void loadLibrary(Place place) throws IOException {
        Path folder = Files.createDirectories(place.run().resolve(Place.id(place.index()) + "-library"));
        NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
    }

    /** The defaults of RocksDB. */
    static Options options() {
        RocksDB.loadLibrary();
        return new Options().setCreateIfMissing(true);
    }

    static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static byte[] key(byte[] command) {
        return Arrays.copyOf(command, Long.BYTES);
    }

    static byte[] value(byte[] command) {
        return Arrays.copyOfRange(command, Long.BYTES, command.length);
    }

    static byte[] orEmpty(byte @Nullable [] value) {
        return value == null ? NO_VALUE.clone() : value;
    }

    static long count(RocksDB db) throws RocksDBException {
        byte[] count = db.get(COUNT);
        return count == null ? 0 : ByteBuffer.wrap(count).getLong();
    }
}
