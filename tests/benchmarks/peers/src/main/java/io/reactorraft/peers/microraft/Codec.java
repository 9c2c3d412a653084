package io.reactorraft.peers.microraft;

import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStoreSerializer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** A plain binary form of MicroRaft's model objects; operations are byte arrays. Membership changes are not supported. */
final class Codec implements RaftStoreSerializer {

    static final String GROUP = "bench";
    static final RaftModelFactory MODEL = new DefaultRaftModelFactory();

    interface Writer<T> {
        void write(DataOutputStream out, T value) throws IOException;
    }

    interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    static void bytes(DataOutputStream out, Object value) throws IOException {
        byte[] b = (byte[]) value;
        out.writeInt(b.length);
        out.write(b);
    }

    private static byte[] bytes(DataInputStream in) throws IOException {
        byte[] b = new byte[in.readInt()];
        in.readFully(b);
        return b;
    }

    static void endpoint(DataOutputStream out, RaftEndpoint e) throws IOException {
        out.writeUTF((String) e.getId());
    }

    static RaftEndpoint endpoint(DataInputStream in) throws IOException {
        return new Endpoint(in.readUTF());
    }

    static void endpoints(DataOutputStream out, Collection<RaftEndpoint> c) throws IOException {
        out.writeShort(c.size());
        for (RaftEndpoint e : c) {
            endpoint(out, e);
        }
    }

    static Collection<RaftEndpoint> endpoints(DataInputStream in) throws IOException {
        int n = in.readShort();
        List<RaftEndpoint> l = new ArrayList<>(n);
        for (int i = 0; i < n; i++) {
            l.add(endpoint(in));
        }
        return l;
    }

    static void entry(DataOutputStream out, LogEntry e) throws IOException {
        out.writeLong(e.getIndex());
        out.writeInt(e.getTerm());
        bytes(out, e.getOperation());
    }

    static LogEntry entry(DataInputStream in) throws IOException {
        return MODEL.createLogEntryBuilder()
                .setIndex(in.readLong())
                .setTerm(in.readInt())
                .setOperation(bytes(in))
                .build();
    }

    static void view(DataOutputStream out, RaftGroupMembersView v) throws IOException {
        out.writeLong(v.getLogIndex());
        endpoints(out, v.getMembers());
        endpoints(out, v.getVotingMembers());
    }

    static RaftGroupMembersView view(DataInputStream in) throws IOException {
        return MODEL.createRaftGroupMembersViewBuilder()
                .setLogIndex(in.readLong())
                .setMembers(endpoints(in))
                .setVotingMembers(endpoints(in))
                .build();
    }

    static void chunk(DataOutputStream out, SnapshotChunk c) throws IOException {
        out.writeLong(c.getIndex());
        out.writeInt(c.getTerm());
        bytes(out, c.getOperation());
        out.writeInt(c.getSnapshotChunkIndex());
        out.writeInt(c.getSnapshotChunkCount());
        view(out, c.getGroupMembersView());
    }

    static SnapshotChunk chunk(DataInputStream in) throws IOException {
        return MODEL.createSnapshotChunkBuilder()
                .setIndex(in.readLong())
                .setTerm(in.readInt())
                .setOperation(bytes(in))
                .setSnapshotChunkIndex(in.readInt())
                .setSnapshotChunkCount(in.readInt())
                .setGroupMembersView(view(in))
                .build();
    }

    private static <T> Serializer<T> serializer(Writer<T> writer, Reader<T> reader) {
        return new Serializer<>() {
            @Override
            public byte[] serialize(T value) {
                ByteArrayOutputStream b = new ByteArrayOutputStream(320);
                try {
                    writer.write(new DataOutputStream(b), value);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return b.toByteArray();
            }

            @Override
            public T deserialize(byte[] value) {
                try {
                    return reader.read(new DataInputStream(new ByteArrayInputStream(value)));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    @Override
    public Serializer<RaftGroupMembersView> raftGroupMembersViewSerializer() {
        return serializer(Codec::view, Codec::view);
    }

    @Override
    public Serializer<RaftEndpoint> raftEndpointSerializer() {
        return serializer(Codec::endpoint, Codec::endpoint);
    }

    @Override
    public Serializer<LogEntry> logEntrySerializer() {
        return serializer(Codec::entry, Codec::entry);
    }

    @Override
    public Serializer<SnapshotChunk> snapshotChunkSerializer() {
        return serializer(Codec::chunk, Codec::chunk);
    }

    @Override
    public Serializer<RaftEndpointPersistentState> raftEndpointPersistentStateSerializer() {
        return serializer(
                (out, s) -> {
                    endpoint(out, s.getLocalEndpoint());
                    out.writeBoolean(s.isVoting());
                },
                in -> MODEL.createRaftEndpointPersistentStateBuilder()
                        .setLocalEndpoint(endpoint(in))
                        .setVoting(in.readBoolean())
                        .build());
    }

    @Override
    public Serializer<RaftTermPersistentState> raftTermPersistentState() {
        return serializer(
                (out, s) -> {
                    out.writeInt(s.getTerm());
                    out.writeBoolean(s.getVotedFor() != null);
                    if (s.getVotedFor() != null) {
                        endpoint(out, s.getVotedFor());
                    }
                },
                in -> MODEL.createRaftTermPersistentStateBuilder()
                        .setTerm(in.readInt())
                        .setVotedFor(in.readBoolean() ? endpoint(in) : null)
                        .build());
    }
}
