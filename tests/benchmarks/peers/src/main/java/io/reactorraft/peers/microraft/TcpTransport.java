package io.reactorraft.peers.microraft;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import io.reactorraft.benchmarks.load.Daemons;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;

/**
 * A socket and a writing thread for each peer, and a reading thread for each accepted socket. The writer flushes when its queue is empty.
 * Messages to a peer that is not connected are dropped.
 */
final class TcpTransport implements Transport {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int MAX_QUEUED = 65_536;

    private final Place place;
    private final Map<RaftEndpoint, BlockingQueue<RaftMessage>> connected = new ConcurrentHashMap<>();

    TcpTransport(Place place) {
        this.place = place;
    }

    void start(RaftNode node) {
        IntStream.range(0, Place.MEMBERS)
                .filter(member -> member != place.index())
                .forEach(member -> Daemons.start("raft-writer", () -> write(member)));
        Daemons.start("raft-accept", () -> accept(node));
    }

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        BlockingQueue<RaftMessage> queue = connected.get(target);
        if (queue != null) {
            queue.add(message);
        }
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return connected.containsKey(endpoint);
    }

    private void write(int member) throws InterruptedException {
        RaftEndpoint peer = new Endpoint(Place.id(member));
        while (true) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), place.port(member, 0))) {
                socket.setTcpNoDelay(true);
                DataOutputStream out =
                        new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
                BlockingQueue<RaftMessage> queue = new LinkedBlockingQueue<>(MAX_QUEUED);
                connected.put(peer, queue);
                while (true) {
                    Messages.write(out, queue.take());
                    if (queue.isEmpty()) {
                        out.flush();
                    }
                }
            } catch (IOException away) {
                connected.remove(peer);
                Pause.REAL.pass(Duration.ofMillis(50));
            }
        }
    }

    private void accept(RaftNode node) throws IOException {
        try (ServerSocket server =
                new ServerSocket(place.port(place.index(), 0), Place.MEMBERS, InetAddress.getLoopbackAddress())) {
            while (true) {
                Socket socket = server.accept();
                Daemons.start("raft-reader", () -> read(socket, node));
            }
        }
    }

    private static void read(Socket socket, RaftNode node) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES))) {
            while (true) {
                node.handle(Messages.read(in));
            }
        }
    }
}
