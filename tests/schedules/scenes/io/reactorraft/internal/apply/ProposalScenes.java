package io.reactorraft.internal.apply;

import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.RaftException;
import io.reactorraft.proto.Payload;
import java.util.ArrayList;
import java.util.List;

/** Each public method is a scene that Fray runs under many schedules. A proposal must have one outcome in all of them. */
public final class ProposalScenes {

    private static void check(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError(what);
        }
    }

    private static Thread start(Runnable work) {
        Thread thread = new Thread(work);
        thread.start();
        return thread;
    }

    /** A proposal is withdrawn if its subscriber leaves while the proposal is appended, and taken back. */
    public static void leftProposal() throws Exception {
        List<String> told = new ArrayList<>();
        PendingProposal<String> proposal = proposal(told);
        Thread loop = start(() -> {
            if (proposal.markAppended()) {
                proposal.markNotAppended(); // the core takes none now
            }
        });
        Thread subscriber = start(proposal::withdraw);
        loop.join();
        subscriber.join();
        check(!proposal.markAppended(), "appended though nobody waits for it");
        check(told.equals(List.of("withdrawn")), "told " + told);
    }

    /** A proposal that is applied while the node gives it up has one outcome. */
    public static void outcome() throws Exception {
        List<String> told = new ArrayList<>();
        PendingProposal<String> proposal = proposal(told);
        check(proposal.markAppended(), "not appended");
        Thread apply = start(() -> proposal.applied(1, 1, "x"));
        proposal.fail(new RaftException.OutcomeUnknown("late"));
        apply.join();
        check(told.size() == 1, "told " + told);
    }

    private static PendingProposal<String> proposal(List<String> told) {
        return new PendingProposal<>(
                List.of(Payload.getDefaultInstance()), 0, false, new PendingProposal.Outcome<>() {
                    @Override
                    public void applied(long term, long index, String result) {
                        tell("applied");
                    }

                    @Override
                    public void failed(RaftException failure) {
                        tell("failed");
                    }

                    @Override
                    public void withdrawn() {
                        tell("withdrawn");
                    }

                    private void tell(String outcome) {
                        synchronized (told) {
                            told.add(outcome);
                        }
                    }
                });
    }

    private ProposalScenes() {}
}
