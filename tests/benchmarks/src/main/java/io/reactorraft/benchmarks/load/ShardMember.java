package io.reactorraft.benchmarks.load;

import java.io.IOException;

/** A {@link StoreMember} with a group for each shard. The shard of a key is the remainder of its division by {@link #SHARDS}. */
public interface ShardMember extends StoreMember {
    int SHARDS = 8;
    /** The system property with the data directories of the members, separated by commas. */
    String DIRECTORIES = "benchmarks.directories";
    /** The system property for a tiny run. If it is true, the log has small segments and is compacted early. */
    String SHORT_LOG = "benchmarks.shortLog";

    /** Hands the leadership of each shard to the member whose index is the remainder of the shard's division by {@link Place#MEMBERS}. */
    void spread();

    /** Has every shard expect this member with an empty directory. */
    void replace(int member);

    /**
     * What this process sees: the {@code leaders} and the number of {@code voters} of each shard, and the {@code catchUps}. It also
     * tells the {@code alarms} and the {@code peakDiskPercent} since the last call.
     */
    ResultLine status() throws IOException;

    /** How many snapshots each shard has loaded in this process. */
    String restores();

    /** A checksum of all keys and values of each shard, by linearizable reads. */
    String digest();
}
