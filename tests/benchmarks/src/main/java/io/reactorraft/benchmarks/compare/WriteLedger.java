package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.load.ResultLine;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Compares the writes that the members have proposed in each group with the commands that each member has applied. */
final class WriteLedger {
    private final long[] acknowledgedByEnded;
    private final long[] failedInEnded;
    private final boolean mayLag;

    /** {@code mayLag}: a follower may lack the last writes. One of SOFAJRaft was seen to lack them for 20 s while its group was idle. */
    WriteLedger(int groups, boolean mayLag) {
        this.mayLag = mayLag;
        acknowledgedByEnded = new long[groups];
        failedInEnded = new long[groups];
    }

    /** Keeps the counts of a process that is about to end, because its successor counts from 0. */
    void keep(ResultLine counts) {
        add(acknowledgedByEnded, counts, "acknowledged");
        add(failedInEnded, counts, "failed");
    }

    /** The first difference in words. A write that failed may have been applied or not. */
    Optional<String> difference(List<ResultLine> members) {
        long[] acknowledged = acknowledgedByEnded.clone();
        long[] failed = failedInEnded.clone();
        for (ResultLine member : members) {
            add(acknowledged, member, "acknowledged");
            add(failed, member, "failed");
        }
        List<long[]> applied =
                members.stream().map(member -> numbers(member, "applied")).toList();
        for (int group = 0; group < acknowledged.length; group++) {
            int index = group;
            List<Long> counts = applied.stream().map(each -> each[index]).toList();
            long unacknowledged = Collections.max(counts) - acknowledged[group];
            boolean differ = !mayLag && counts.stream().distinct().count() > 1;
            if (differ || unacknowledged < 0 || unacknowledged > failed[group]) {
                return Optional.of("in group " + group + ", " + acknowledged[group] + " writes were acknowledged and "
                        + failed[group] + " failed, but the members have applied " + counts);
            }
        }
        return Optional.empty();
    }

    private static void add(long[] sums, ResultLine counts, String key) {
        long[] more = numbers(counts, key);
        Arrays.setAll(sums, group -> sums[group] + more[group]);
    }

    private static long[] numbers(ResultLine counts, String key) {
        return Arrays.stream(counts.text(key).split(",", -1))
                .mapToLong(Long::parseLong)
                .toArray();
    }
}
