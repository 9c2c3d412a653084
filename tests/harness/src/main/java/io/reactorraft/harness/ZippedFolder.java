package io.reactorraft.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Files of a test that are mostly zeros, as logs are that reserve room: zipped they are small. */
public final class ZippedFolder {

    private static final int BLOCK = 64 * 1024;

    private ZippedFolder() {}

    /** Extracts all files into the folder, as sparse files. */
    public static void extract(Path zip, Path folder) throws IOException {
        try (ZipFile file = new ZipFile(zip.toFile())) {
            file.stream().forEach(entry -> extract(file, entry, folder.resolve(entry.getName())));
        }
    }

    private static void extract(ZipFile zip, ZipEntry entry, Path target) {
        try {
            if (entry.isDirectory()) {
                Files.createDirectories(target);
                return;
            }
            Files.createDirectories(target.getParent());
            try (InputStream from = zip.getInputStream(entry);
                    FileChannel to =
                            FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                copy(from, to, entry.getSize());
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(target.toString(), failed);
        }
    }

    /** Blocks of zeros become holes, save the last byte, which gives the file its length. */
    private static void copy(InputStream from, FileChannel to, long size) throws IOException {
        long at = 0;
        for (byte[] block = from.readNBytes(BLOCK); block.length > 0; block = from.readNBytes(BLOCK)) {
            if (!isZero(block)) {
                to.write(ByteBuffer.wrap(block), at);
            } else if (at + block.length == size) {
                to.write(ByteBuffer.allocate(1), size - 1);
            }
            at += block.length;
        }
    }

    private static boolean isZero(byte[] block) {
        for (byte each : block) {
            if (each != 0) {
                return false;
            }
        }
        return true;
    }
}
