package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.RollCycles;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.main.DumpMain;
import net.openhft.chronicle.wire.DocumentContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What this log writes is a Chronicle queue like any other: its own tailer reads what our reader reads. */
class QueueInteropTest {

    @TempDir
    Path directory;

    @Test
    void chroniclesTailerFindsEveryDocument() throws IOException {
        ChronicleLogStore store = Logs.open(directory);
        for (int i = 1; i <= 40; i++) {
            Logs.append(store, Logs.entries(i, i, 10_000));
        }
        Logs.close(store);
        Path queue = Objects.requireNonNull(Logs.segments(directory).get(0).getParent());
        int heads = Logs.segments(directory).size();

        int documents = 0;
        long number = 0;
        try (ChronicleQueue reopened = SingleChronicleQueueBuilder.single(queue.toFile())
                        .rollCycle(RollCycles.FAST_HOURLY)
                        .blockSize(Logs.SMALL.segmentBytes())
                        .readOnly(true)
                        .build();
                ExcerptTailer tailer = reopened.createTailer()) {
            while (true) {
                try (DocumentContext document = tailer.readingDocument()) {
                    if (!document.isPresent()) {
                        break;
                    }
                    documents++;
                    var bytes = document.wire().bytes();
                    long first = bytes.readLong(bytes.readPosition() + RecordLayout.NUMBER);
                    assertThat(first).isGreaterThan(number);
                    number = first;
                }
            }
        }
        assertThat(documents).isEqualTo(40 + heads);
    }

    @Test
    void chroniclesDumpPrintsTheLog() {
        ChronicleLogStore store = Logs.open(directory);
        Logs.append(store, Logs.entries(1, 3, 100));
        Logs.close(store);
        ByteArrayOutputStream printed = new ByteArrayOutputStream();

        DumpMain.dump(
                new LogDirectory(directory).queue(1).toFile(),
                new PrintStream(printed, true, StandardCharsets.UTF_8),
                Long.MAX_VALUE);

        assertThat(printed.toString(StandardCharsets.UTF_8))
                .containsSubsequence("header: !SCQStore", "--- !!data", "--- !!data");
    }
}
