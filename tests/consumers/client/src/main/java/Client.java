import io.reactorraft.Codec;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import reactor.util.retry.Retry;

/** Starts a server, writes a fencing token under a lock, and reads the token back. */
public final class Client {
    private static final Duration SOON = Duration.ofMinutes(3);

    private Client() {}

    /** Arguments: the path of {@code java}, and the server's jar. */
    public static void main(String[] args) throws IOException, InterruptedException {
        String address = freeAddress();
        Process server = new ProcessBuilder(
                        args[0],
                        "-jar",
                        args[1],
                        "serve",
                        "--id=n1",
                        "--data-dir=data",
                        "--initial-cluster=n1=" + freeAddress(),
                        "--http-listen=127.0.0.1:0",
                        "--rsocket-listen=" + address)
                .redirectErrorStream(true)
                .redirectOutput(new File("server.txt"))
                .start();
        try {
            use(RaftClient.builder(address).namespace("orders").build());
        } finally {
            server.destroy();
            server.waitFor();
        }
    }

    private static void use(RaftClient client) {
        Keys<Long> keys = client.keys(Codec.int64());
        keys.get("fence")
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(200)))
                .block(SOON); // the server starts
        Long fence = client.coordination()
                .lock("stock")
                .hold(grant -> keys.put("fence", grant.fence()).thenReturn(grant.fence()))
                .block(SOON);
        Long read = keys.get("fence").block(SOON).value();
        client.close().block(SOON);
        if (!fence.equals(read)) {
            throw new AssertionError("wrote " + fence + ", and read " + read);
        }
        System.out.println("The client wrote under a lock, and read the value back.");
    }

    private static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }
}
