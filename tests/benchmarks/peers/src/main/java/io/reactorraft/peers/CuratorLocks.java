package io.reactorraft.peers;

import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Daemons;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Objects;
import java.util.Properties;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;

/** A ZooKeeper server, or a client with Curator that is connected to a follower, as our locks are taken on a follower. */
public final class CuratorLocks implements Contender.Locks {
    private @Nullable CuratorFramework client;

    public CuratorLocks(Place place) throws Exception {
        if (place.isMember()) {
            serve(place);
        } else {
            client = CuratorFrameworkFactory.builder()
                    .connectString(follower(place))
                    .ensembleTracker(false) // else the client learns the other servers, and may move
                    .retryPolicy(new ExponentialBackoffRetry(1000, 3))
                    .build();
            client.start();
            client.blockUntilConnected();
        }
    }

    @Override
    public Mutex mutex(String name) {
        InterProcessMutex mutex = new InterProcessMutex(Objects.requireNonNull(client), "/locks/" + name);
        return new Mutex(mutex::acquire, mutex::release);
    }

    /** The first client searches upwards and the second downwards, so they find different followers. */
    private static String follower(Place place) throws InterruptedException {
        int step = place.index() == Place.MEMBERS ? 1 : -1;
        for (int member = step > 0 ? 0 : Place.MEMBERS - 1; ; ) {
            String status = status(place.address(member, 0));
            if (status.contains("Mode: follower")) {
                return place.address(member, 0);
            } else if (status.contains("Mode: leader")) {
                member = Math.floorMod(member + step, Place.MEMBERS);
            } else {
                Pause.REAL.pass(Duration.ofMillis(50));
            }
        }
    }

    private static String status(String address) {
        int colon = address.lastIndexOf(':');
        try (Socket socket = new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))) {
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException notYet) {
            return "";
        }
    }

    private static void serve(Place place) throws Exception {
        System.setProperty("zookeeper.admin.enableServer", "false");
        Files.writeString(place.data().resolve("myid"), Integer.toString(place.index() + 1));
        Properties settings = new Properties();
        settings.setProperty("dataDir", place.data().toString());
        settings.setProperty("tickTime", "2000"); // these three as in the sample configuration
        settings.setProperty("initLimit", "10");
        settings.setProperty("syncLimit", "5");
        for (int member = 0; member < Place.MEMBERS; member++) {
            settings.setProperty(
                    "server." + (member + 1),
                    place.address(member, 1) + ":" + place.port(member, 2) + ";" + place.address(member, 0));
        }
        QuorumPeerConfig config = new QuorumPeerConfig();
        config.parseProperties(settings);
        Daemons.start("zookeeper", () -> new QuorumPeerMain().runFromConfig(config));
    }
}
