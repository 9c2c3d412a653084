package io.reactorraft.internal.proposal;

import io.reactorraft.RaftConfig;
import java.util.function.LongSupplier;

/**
 * Decides how large the next piece of a {@link CommandStream} may be. A piece takes a round trip whatever its size, so a long link needs
 * large pieces. But a piece has one time limit and one answer, and other proposals wait behind it.
 *
 * <p>So a stream begins with {@link #FIRST_COMMANDS} commands or {@code maxAppendBytes}, and larger pieces must be earned. They grow while
 * they are applied quickly, their answers are small, and the budget of proposals has room to spare. They shrink after a refusal.
 *
 * <p><b>Threads.</b> Signal thread only.
 */
final class PieceSize {

    /** Commands of the first piece. */
    static final int FIRST_COMMANDS = 256;

    /** Bytes to which a piece may grow. */
    static final long MAX_PIECE_BYTES = 8L << 20;

    /** A piece is at most so many times as large as the largest piece before it. */
    private static final int GROWTH = 4;

    private final RaftConfig config;
    private final ProposalBudget budget;
    private final LongSupplier nanoTime;
    private final long firstBytes;
    private final long maxBytes;
    private final long maxAnswerBytes;
    private final long maxNanos;

    // A scale is a multiple of the first piece, in commands and in bytes alike.
    private double scale = 1;
    private double scaleAfterRefusal = Double.MAX_VALUE;
    private long refusedNanos;

    private int commands;
    private long bytes;

    /**
     * The size of a stream's first piece.
     *
     * @param maxMessageBytes the transport's limit, which holds for a forwarded piece and for its answer
     * @param isLogTemporary whether {@link LogBackpressure} guards the log, which it cannot do within a piece
     */
    PieceSize(
            RaftConfig config,
            ProposalBudget budget,
            LongSupplier nanoTime,
            long maxMessageBytes,
            boolean isLogTemporary) {
        this.config = config;
        this.budget = budget;
        this.nanoTime = nanoTime;
        long fits = Math.min(config.maxPendingBytes(), maxMessageBytes / 2);
        this.firstBytes = Math.min(config.maxAppendBytes(), fits);
        this.maxBytes = isLogTemporary ? firstBytes : Math.max(firstBytes, Math.min(MAX_PIECE_BYTES, fits));
        this.maxAnswerBytes = maxMessageBytes / 4;
        this.maxNanos = Math.min(
                config.requestTimeout().toNanos() / 10, config.electionTimeout().toNanos());
        renew();
    }

    /** Commands that the next piece may have; at least 1. */
    int commands() {
        return commands;
    }

    /** Bytes of entries that the next piece may have, unless it is a single command. */
    long bytes() {
        return bytes;
    }

    /** Looks at the budget again. A piece takes half of what is spare, so that several streams get equal shares. */
    void renew() {
        int window = config.proposeAllWindow();
        long spareCommands = Math.max(FIRST_COMMANDS, budget.spareCount(2L * window) / 2);
        long allowed = Math.min(spareCommands, (long) (scale * FIRST_COMMANDS));
        commands = (int) Math.max(1, Math.min(allowed, Math.min(window, config.maxPendingProposals())));
        long spareBytes = Math.max(firstBytes, budget.spareBytes() / 2);
        bytes = Math.min(Math.min(spareBytes, (long) (scale * firstBytes)), maxBytes);
    }

    /** A piece was applied in so much time. {@code answerBytes}: what its results take, or would take, in a message. */
    void applied(int pieceCommands, long pieceBytes, long nanos, long answerBytes) {
        double used = scaleOf(pieceCommands, pieceBytes);
        double headroom =
                Math.min((double) maxNanos / Math.max(nanos, 1), (double) maxAnswerBytes / Math.max(answerBytes, 1));
        double earned = used * Math.min(headroom, GROWTH);
        // A small piece that went well says nothing against a larger one.
        scale = Math.max(1, headroom < GROWTH ? earned : Math.max(scale, earned));
        if (nanoTime.getAsLong() - refusedNanos < config.requestTimeout().toNanos()) {
            scale = Math.min(scale, scaleAfterRefusal);
        }
        renew();
    }

    /** A piece was refused for lack of room. The leader may have lower limits than this node, so growth pauses for a while. */
    void refused(int pieceCommands, long pieceBytes) {
        scale = scaleOf(pieceCommands, pieceBytes) / 2;
        scaleAfterRefusal = Math.max(1, scale);
        refusedNanos = nanoTime.getAsLong();
        renew();
    }

    private double scaleOf(int pieceCommands, long pieceBytes) {
        return Math.max((double) pieceCommands / FIRST_COMMANDS, (double) pieceBytes / firstBytes);
    }
}
