package io.reactorraft.wal.internal.files;

import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.FileSnapshotStore;
import io.reactorraft.wal.Logs;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import reactor.core.publisher.Flux;

/** A program that uses a log and a snapshot store, closes them, and tells which threads keep it from ending. */
public final class CloseStores {
    private CloseStores() {}

    public static void main(String[] directory) {
        Path data = Path.of(directory[0]);
        ChronicleLogStore log = new ChronicleLogStore(Logs.SMALL);
        var owner = Objects.requireNonNull(log.open(data, "c1", "n1").block(Logs.SOON));
        FileSnapshotStore snapshots = new FileSnapshotStore();
        snapshots.open(data, owner, log).block(Logs.SOON);
        snapshots
                .save(Logs.snapshot(Logs.GROUP, 5), Flux.just(ByteBuffer.allocate(10)))
                .block(Logs.SOON);
        snapshots.close().block(Logs.SOON);
        Logs.close(log);

        System.out.println("threads that still run: "
                + Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> !thread.isDaemon() && thread != Thread.currentThread())
                        .map(Thread::getName)
                        .toList());
    }
}
