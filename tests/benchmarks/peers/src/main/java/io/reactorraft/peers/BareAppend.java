package io.reactorraft.peers;

import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Daemons;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * No Raft: the first member appends, replicates and fsyncs with group commit. There are no elections, no terms and no state machine, so it
 * shows what the machine allows. The leader sends commands behind their lengths. A follower answers with the number of its durable commands.
 */
public final class BareAppend implements Contender.Writes {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int ROOM_FOR_A_COMMAND = 8192;
    private static final int MAX_PROPOSALS = 16_384;
    private static final long PREALLOCATED_BYTES = 64L << 20;

    private final BlockingQueue<Proposal> proposals = new ArrayBlockingQueue<>(MAX_PROPOSALS);
    private final Place place;
    private final FileChannel file;
    private long allocated;
    private long position;
    private volatile boolean leads;

    // Under this object's monitor.
    private final Deque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private final long[] durable = new long[Place.MEMBERS];
    private long committed;

    private record Proposal(ByteBuffer command, CompletableFuture<Void> done) {}

    public BareAppend(Place place) throws IOException {
        this.place = place;
        this.file = FileChannel.open(place.data().resolve("log"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        Daemons.start("bare-append", place.index() == 0 ? this::lead : this::follow);
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public CompletionStage<?> write(byte[] command) throws InterruptedException {
        CompletableFuture<Void> done = new CompletableFuture<>();
        proposals.put(new Proposal(ByteBuffer.wrap(command), done));
        return done;
    }

    private void lead() throws IOException, InterruptedException {
        List<SocketChannel> followers = new ArrayList<>();
        for (int index = 1; index < Place.MEMBERS; index++) {
            int member = index;
            SocketChannel follower = connect(member);
            followers.add(follower);
            Daemons.start("answers-of-" + member, () -> readAnswers(member, follower));
        }
        leads = true;
        ByteBuffer batch = ByteBuffer.allocateDirect(BUFFER_BYTES);
        long written = 0;
        while (true) {
            written += fill(batch.clear(), proposals.take());
            batch.flip();
            for (SocketChannel follower : followers) {
                for (ByteBuffer rest = batch.duplicate(); rest.hasRemaining(); ) {
                    follower.write(rest);
                }
            }
            append(batch);
            noteDurable(0, written);
        }
    }

    private synchronized int fill(ByteBuffer batch, Proposal first) {
        int count = 0;
        for (Proposal next = first;
                next != null;
                next = batch.remaining() > ROOM_FOR_A_COMMAND ? proposals.poll() : null) {
            batch.putInt(next.command().remaining()).put(next.command());
            waiting.add(next.done());
            count++;
        }
        return count;
    }

    private SocketChannel connect(int member) throws IOException, InterruptedException {
        while (true) {
            try {
                return SocketChannel.open(address(member)).setOption(StandardSocketOptions.TCP_NODELAY, true);
            } catch (ConnectException notYet) {
                Pause.REAL.pass(Duration.ofMillis(50));
            }
        }
    }

    private InetSocketAddress address(int member) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), place.port(member, 0));
    }

    private void readAnswers(int member, SocketChannel follower) throws IOException {
        ByteBuffer answers = ByteBuffer.allocateDirect(4096);
        while (follower.read(answers) >= 0) {
            int whole = answers.flip().limit() / Long.BYTES * Long.BYTES;
            if (whole > 0) {
                noteDurable(member, answers.getLong(whole - Long.BYTES));
            }
            answers.position(whole).compact();
        }
    }

    private void noteDurable(int member, long count) {
        List<CompletableFuture<Void>> done = new ArrayList<>();
        synchronized (this) {
            durable[member] = count;
            long[] sorted = durable.clone();
            Arrays.sort(sorted);
            for (long majority = sorted[Place.MEMBERS / 2]; committed < majority; committed++) {
                done.add(waiting.remove());
            }
        }
        done.forEach(each -> each.complete(null));
    }

    private void follow() throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open().bind(address(place.index()));
                SocketChannel leader = server.accept().setOption(StandardSocketOptions.TCP_NODELAY, true)) {
            ByteBuffer received = ByteBuffer.allocateDirect(BUFFER_BYTES);
            ByteBuffer answer = ByteBuffer.allocateDirect(Long.BYTES);
            long count = 0;
            while (leader.read(received) >= 0) {
                ByteBuffer whole = received.flip().duplicate();
                while (received.remaining() >= Integer.BYTES
                        && received.remaining() >= Integer.BYTES + received.getInt(received.position())) {
                    received.position(received.position() + Integer.BYTES + received.getInt(received.position()));
                    count++;
                }
                if (received.position() > 0) {
                    append(whole.limit(received.position()));
                    leader.write(answer.clear().putLong(count).flip());
                }
                received.compact();
            }
        }
    }

    private void append(ByteBuffer bytes) throws IOException {
        if (position + bytes.remaining() > allocated) {
            ByteBuffer zeros = ByteBuffer.allocateDirect(BUFFER_BYTES);
            for (long end = allocated + PREALLOCATED_BYTES; allocated < end; allocated += BUFFER_BYTES) {
                file.write(zeros.clear(), allocated);
            }
            file.force(true);
        }
        while (bytes.hasRemaining()) {
            position += file.write(bytes, position);
        }
        file.force(false);
    }
}
