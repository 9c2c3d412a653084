package io.reactorraft.peers;

import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Daemons;
import io.reactorraft.benchmarks.load.Place;
import java.nio.file.Files;
import java.util.Objects;
import java.util.Properties;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;

/** A ZooKeeper server, or a client with Curator. */
public final class CuratorLocks implements Contender.Locks {
    private @Nullable CuratorFramework client;

    public CuratorLocks(Place place) throws Exception {
        if (place.isMember()) {
            serve(place);
        } else {
            client = CuratorFrameworkFactory.newClient(
                    Place.forAll(member -> place.address(member, 0)), new ExponentialBackoffRetry(1000, 3));
            client.start();
            client.blockUntilConnected();
        }
    }

    @Override
    public Mutex mutex(String name) {
        InterProcessMutex mutex = new InterProcessMutex(Objects.requireNonNull(client), "/locks/" + name);
        return new Mutex(mutex::acquire, mutex::release);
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
