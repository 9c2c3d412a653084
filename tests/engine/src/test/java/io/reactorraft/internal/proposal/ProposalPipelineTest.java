package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.MemoryLog;
import io.reactorraft.MemoryNetwork;
import io.reactorraft.RaftException;
import io.reactorraft.TestContext;
import io.reactorraft.VirtualCluster;
import io.reactorraft.core.CoreConfig;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.Roster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Proposals on a node that follows another one. */
class ProposalPipelineTest {

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final MemoryLog log = new MemoryLog(time, "n1");
    private final NodeContext node = TestContext.of(time, new MemoryNetwork(time), log);
    private final MemberDirectory members = new MemberDirectory(node.settings().self());
    private final RawNode core = new RawNode(
            CoreConfig.builder("n1").build(),
            log,
            HardState.getDefaultInstance(),
            ConfState.newBuilder().addVoters("n1").addVoters("n2").build(),
            0);
    private final Applier<String, Long> applier = new Applier<>(node, Machines.of(new VirtualCluster.Journal("n1")));
    private final ProposalPipeline<Long> proposals = new ProposalPipeline<>(
            node,
            members,
            applier,
            new GroupClock(node.threads().wallClock(), node.threads().nanoTime(), () -> 0),
            () -> Long.MAX_VALUE);

    @BeforeEach
    void follow() {
        members.membersChanged(
                Roster.EMPTY.after(Genesis.entry(List.of(node.settings().self(), Member.voter("n2", "host2:7000")))));
        core.step(Message.newBuilder()
                .setType(MessageType.MSG_HEARTBEAT)
                .setFrom("n2")
                .setTo("n1")
                .setTerm(1)
                .build());
    }

    @Test
    void whatIsForwardedIsOnItsWayUntilItHasItsOutcome() {
        assertThat(proposals.drained()).isTrue();
        PendingProposal<Long> forwarded = forward();
        assertThat(proposals.drained()).isFalse();
        forwarded.fail(new RaftException.OutcomeUnknown("lost"));
        proposals.tick();
        assertThat(proposals.drained()).isTrue();
    }

    @Test
    void aStopMayCheckAtAnyMomentWhetherAnythingIsOnItsWay() {
        AtomicBoolean looks = new AtomicBoolean();
        AtomicBoolean over = new AtomicBoolean();
        Mono<Void> looking = Mono.fromRunnable(() -> {
            while (!over.get()) {
                proposals.drained();
                looks.set(true);
            }
        });
        StepVerifier.create(looking.subscribeOn(Schedulers.boundedElastic()))
                .then(() -> {
                    while (!looks.get()) {
                        Thread.onSpinWait();
                    }
                    for (int round = 0; round < 50; round++) {
                        List<PendingProposal<Long>> forwarded = new ArrayList<>();
                        for (int i = 0; i < 200; i++) {
                            forwarded.add(forward());
                        }
                        forwarded.forEach(each -> each.fail(new RaftException.OutcomeUnknown("lost")));
                        proposals.tick();
                    }
                    over.set(true);
                })
                .expectComplete()
                .verify(Duration.ofSeconds(60));
    }

    private PendingProposal<Long> forward() {
        PendingProposal<Long> proposal = new PendingProposal<>(
                List.of(Payload.getDefaultInstance()), Long.MAX_VALUE, false, new PendingProposal.Outcome<>() {
                    @Override
                    public void applied(long term, long index, @Nullable Long result) {}

                    @Override
                    public void failed(RaftException failure) {}

                    @Override
                    public void withdrawn() {}
                });
        proposals.submit(proposal);
        proposals.take(core);
        return proposal;
    }
}
