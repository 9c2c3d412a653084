package io.reactorraft.benchmarks.compare;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** What is compared: the systems, and the loads that they get unless the command line names others. */
enum Subject {
    /** Commands that an application proposes in the leader's process. */
    WRITES(
            "write-1,write-64,write-1024,read-64",
            Entrant.ours("reactor-raft", RaftWrites.class),
            Entrant.peer("jgroups", "JGroupsWrites", 0),
            Entrant.peer("microraft", "microraft.MicroRaftWrites", 0),
            Entrant.peer("bare-append", "BareAppend", 0)),
    /** Commands that the leader's process gives to one {@code proposeAll}. */
    BULK("write-8192", Entrant.ours("reactor-raft", RaftBulk.class)),
    /** Commands in many groups, whose leaders are spread over the processes. {@code sparse-N} has N writes a second, in one group after another. */
    GROUPS(
            "write-64,write-1024,sparse-500",
            Entrant.ours("reactor-raft", RaftGroups.class),
            Entrant.peer("sofa-jraft", "SofaJRaftGroups", 0)),
    /**
     * Committed commands. Under {@code stream-N}, the leader's process has N subscribers beside its writes. Under {@code follow-N}, a follower
     * has one subscriber, and the leader has N writes in flight.
     */
    COMMITS(
            "write-64,stream-100,follow-1,follow-64,replay-1",
            Entrant.ours("reactor-raft", RaftCommits.class),
            Entrant.peer("sofa-jraft", "SofaJRaftCommits", 0)),
    /**
     * Watches of a cheap query. Under {@code leaderwatch-N} and {@code followerwatch-N}, that member has 1,000 watchers beside N writes in
     * flight. Under {@code leaderidle-N} and {@code followeridle-N}, it has N watchers, and the leader writes now and then.
     */
    WATCHES(
            "leaderwatch-64,write-64,followerwatch-64,leaderwatch-1,write-1,followerwatch-1,"
                    + "leaderidle-1,leaderidle-1000,followeridle-1,followeridle-1000",
            Entrant.ours("reactor-raft", RaftWatches.class)),
    /** Random keys of a state in RocksDB. After the turns of writes, followers restart, and new members join. */
    DISK(
            "write-64,write-1024",
            Entrant.oursOnRocksDb("reactor-raft"),
            Entrant.peer("sofa-jraft", "store.SofaJRaftStore", 0)),

    /** Blocking locks, taken on a follower or in a client. */
    LOCKS(
            "lock-1,lock-64,handover-8",
            Entrant.ours("reactor-raft", RaftLocks.class),
            Entrant.ours("reactor-raft-client", RaftClientLocks.class, 2),
            Entrant.peer("curator", "CuratorLocks", 2),
            Entrant.ours("reactor-raft-unsynced", RaftLocks.Unsynced.class),
            Entrant.peer("hazelcast", "HazelcastLocks", 0),
            Entrant.peer("spring-jdbc", "JdbcLocks", 2).withOneServer()),
    /**
     * Keys that one client writes and reads at three servers. {@code transaction-N} puts two keys at once, and
     * {@code ttl-N} puts a key with a time to live. {@code events-N} has N watchers with the Java client, and {@code sse-N} has them
     * over HTTP. Under {@code history-N}, they read earlier changes, and nobody writes.
     */
    CLIENTS(
            "write-1,write-64,read-64,transaction-64,ttl-64,events-20,sse-20,history-20",
            Entrant.ours("reactor-raft", RaftClientKeys.class, 1),
            Entrant.peer("etcd", "EtcdKeys", 1)),
    /** The first locks of new JVMs without flags. Each turn starts new processes. */
    COLD("paced-1", Entrant.ours("reactor-raft", RaftLocks.class), Entrant.peer("curator", "CuratorLocks", 1));

    private final String loads;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<Entrant> entrants;

    Subject(String loads, Entrant... entrants) {
        this.loads = loads;
        this.entrants = List.of(entrants);
    }

    List<Load> loads() {
        return Arrays.stream(loads.split(",", -1)).map(Load::parse).toList();
    }

    List<Entrant> entrants() {
        return entrants;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
