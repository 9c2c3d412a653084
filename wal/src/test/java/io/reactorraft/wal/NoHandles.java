package io.reactorraft.wal;

import io.reactorraft.spi.DiskFullException;
import io.reactorraft.wal.internal.files.SystemErrors;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** A process whose file handles are all taken while its log grows, and which gives them back. */
final class NoHandles {
    private static final int ENTRY = 10_000;
    private static long last;

    private NoHandles() {}

    public static void main(String[] directory) throws IOException {
        // loads the classes that are needed later: without a handle none can be loaded
        String refusal = new DiskFullException(SystemErrors.explain(new IOException("first"))).getMessage();
        ChronicleLogStore store = Logs.open(Path.of(directory[0]));
        append(store, 100);
        List<FileChannel> taken = takeAll();
        try {
            append(store, 1_000);
        } catch (DiskFullException refused) {
            refusal = refused.getMessage();
        }
        long behind = last;
        for (FileChannel each : taken) {
            each.close();
        }
        while (last < behind + 100) {
            appendOnceItIsTaken(store);
        }
        boolean whole = Logs.read(store, 1, last + 1).equals(Logs.entries(1, last, ENTRY));
        Logs.close(store);
        System.out.println((whole ? "whole, after: " : "not whole, after: ") + refusal);
    }

    private static void append(ChronicleLogStore store, int entries) {
        for (int i = 0; i < entries; i++) {
            Logs.append(store, Logs.entries(last + 1, last + 1, ENTRY));
            last++;
        }
    }

    /** The log looks for handles in the background, and refuses entries until it has found some. */
    private static void appendOnceItIsTaken(ChronicleLogStore store) {
        Mono.defer(() -> store.append(Logs.GROUP, Logs.UNCHANGED, Logs.entries(last + 1, last + 1, ENTRY)))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(50))
                        .filter(DiskFullException.class::isInstance))
                .block(Logs.SOON);
        last++;
    }

    private static List<FileChannel> takeAll() {
        List<FileChannel> taken = new ArrayList<>();
        try {
            while (true) {
                taken.add(FileChannel.open(Path.of("/dev/null"), StandardOpenOption.READ));
            }
        } catch (IOException noneLeft) {
            return taken;
        }
    }
}
