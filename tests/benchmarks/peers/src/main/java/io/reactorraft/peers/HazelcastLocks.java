package io.reactorraft.peers;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.CPGroupId;
import com.hazelcast.cp.internal.RaftService;
import com.hazelcast.cp.internal.raft.impl.RaftNode;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;

/** An embedded member of Hazelcast with the CP subsystem, whose log is in memory only. */
public final class HazelcastLocks implements Contender.Locks {
    private final HazelcastInstance member;

    public HazelcastLocks(Place place) {
        Config config = new Config()
                .setClusterName("bench")
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.logging.type", "slf4j");
        NetworkConfig network =
                config.getNetworkConfig().setPort(place.port(place.index(), 0)).setPortAutoIncrement(false);
        network.getInterfaces().setEnabled(true).addInterface(Place.HOST);
        JoinConfig join = network.getJoin();
        join.getMulticastConfig().setEnabled(false);
        join.getAutoDetectionConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).addMember(Place.forAll(each -> place.address(each, 0)));
        config.getCPSubsystemConfig().setCPMemberCount(Place.MEMBERS).setGroupSize(Place.MEMBERS);
        member = Hazelcast.newHazelcastInstance(config);
    }

    @Override
    public Mutex mutex(String name) {
        return Mutex.of(member.getCPSubsystem().getLock(name));
    }

    /** The public API does not tell who leads the CP group of the locks. */
    @Override
    public boolean leads() {
        CPGroupId group = member.getCPSubsystem().getLock("any").getGroupId();
        RaftService service = ((HazelcastInstanceProxy) member)
                .getOriginal()
                .node
                .getNodeEngine()
                .getService(RaftService.SERVICE_NAME);
        RaftNode node = service.getRaftNode(group);
        return node != null && node.getLocalMember().equals(node.getLeader());
    }
}
