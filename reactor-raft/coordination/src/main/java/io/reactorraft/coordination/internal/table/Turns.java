package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.state.RowUpdate;
import io.reactorraft.coordination.proto.RowRead;
import io.reactorraft.coordination.proto.RowWrite;
import io.reactorraft.coordination.proto.TableResult;
import io.reactorraft.coordination.proto.TableTransaction;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives each instance its turn on a hot row. Every instance sees in the log who has lost on which keys, and holds back its own writes there
 * until the losers have come again, in the order in which they lost. It only delays proposals, so correctness does not depend on it. The
 * {@link Committer} guards it.
 */
final class Turns {

    /** Further losers just try again. */
    static final int MAX_CLAIMS = 64;

    private final List<Claim> claims = new ArrayList<>();

    private record Claim(String proposer, ByteString key, Span span, long expiresNanos) {}

    /** Returns whether a claim has ended. */
    boolean applied(RowUpdate update, long expiresNanos) {
        String proposer = update.batch().getProposer();
        boolean hasEnded = claims.removeIf(claim -> claim.proposer.equals(proposer) && hasWon(update, claim));
        for (RowRead lost : update.lost()) {
            if (claims.size() < MAX_CLAIMS
                    && claims.stream()
                            .noneMatch(each -> each.proposer.equals(proposer) && each.key.equals(lost.getKey()))) {
                claims.add(new Claim(proposer, lost.getKey(), Span.of(lost), expiresNanos));
            }
        }
        return hasEnded;
    }

    private static boolean hasWon(RowUpdate update, Claim claim) {
        for (int i = 0; i < update.batch().getTransactionsCount(); i++) {
            if (update.result().getVerdicts(i) != TableResult.Verdict.CONFLICT
                    && reads(update.batch().getTransactions(i), claim)) {
                return true;
            }
        }
        return false;
    }

    /** A loser may never come again, because it has crashed or its function no longer writes. */
    void expire(long nowNanos) {
        claims.removeIf(claim -> nowNanos - claim.expiresNanos >= 0);
    }

    /** The transaction of the oldest claim never waits, so instances cannot wait for each other. */
    boolean mustWait(String proposer, TableTransaction transaction) {
        for (Claim claim : claims) {
            boolean isOwn = claim.proposer.equals(proposer);
            if (isOwn ? reads(transaction, claim) || writes(transaction, claim) : writes(transaction, claim)) {
                return !isOwn;
            }
        }
        return false;
    }

    private static boolean reads(TableTransaction transaction, Claim claim) {
        for (RowRead read : transaction.getReadsList()) {
            if (read.getKey().equals(claim.key)) {
                return true;
            }
        }
        return false;
    }

    private static boolean writes(TableTransaction transaction, Claim claim) {
        for (RowWrite write : transaction.getWritesList()) {
            if (claim.span.has(write.getKey().toByteArray())) {
                return true;
            }
        }
        return false;
    }
}
