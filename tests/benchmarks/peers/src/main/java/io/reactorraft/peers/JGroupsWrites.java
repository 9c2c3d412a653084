package io.reactorraft.peers;

import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.MFC;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UFC;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;
import org.jspecify.annotations.Nullable;

/** The stack of JGroups-raft's own raft.xml, with TCP in place of UDP multicast, and with fsync. */
public final class JGroupsWrites implements Contender.Writes, Contender.Reads {
    private static final byte[] READ = {1};

    private final JChannel channel;
    private final RaftHandle raft;

    public JGroupsWrites(Place place) throws Exception {
        TCP tcp = new TCP();
        tcp.setBindAddress(InetAddress.getLoopbackAddress());
        tcp.setBindPort(place.port(place.index(), 0));
        tcp.setPortRange(0);
        TCPPING ping = new TCPPING();
        ping.setInitialHosts(IntStream.range(0, Place.MEMBERS)
                .mapToObj(member -> new InetSocketAddress(InetAddress.getLoopbackAddress(), place.port(member, 0)))
                .toList());
        ping.setPortRange(0);
        FD_ALL3 heartbeats = new FD_ALL3();
        heartbeats.setInterval(100);
        heartbeats.setTimeout(1000);
        String id = Place.id(place.index());
        RAFT log = new RAFT()
                .members(List.of(Place.forAll(Place::id).split(",", -1)))
                .raftId(id);
        log.logClass(FileBasedLog.class.getName())
                .logDir(place.data().toString())
                .logUseFsync(true);
        channel = new JChannel(
                        tcp,
                        ping,
                        new MERGE3().setMinInterval(500).setMaxInterval(1000),
                        new FD_SOCK2(),
                        heartbeats,
                        new VERIFY_SUSPECT2(),
                        new NAKACK2(),
                        new UNICAST3(),
                        new STABLE(),
                        new NO_DUPES(),
                        new GMS(),
                        new UFC(),
                        new MFC(),
                        new FRAG4(),
                        new ELECTION(),
                        log,
                        new REDIRECT())
                .name(id);
        raft = new RaftHandle(channel, new Counter());
        channel.connect("bench");
    }

    /** Members that start together may form several groups, which merge a little later. */
    @Override
    public boolean leads() {
        return raft.isLeader() && channel.getView().size() == Place.MEMBERS;
    }

    @Override
    public CompletionStage<?> write(byte[] command) throws Exception {
        return raft.setAsync(command, 0, command.length);
    }

    @Override
    public CompletionStage<?> read() throws Exception {
        return raft.getAsync(READ, 0, READ.length);
    }

    /** Counts commands and touches their bytes. */
    private static final class Counter implements StateMachine {
        private long count;
        private long sum;

        @Override
        public byte @Nullable [] apply(byte[] data, int offset, int length, boolean serializeResponse) {
            sum += data[offset];
            count++;
            return null;
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {
            count = in.readLong();
            sum = in.readLong();
        }

        @Override
        public void writeContentTo(DataOutput out) throws IOException {
            out.writeLong(count);
            out.writeLong(sum);
        }
    }
}
