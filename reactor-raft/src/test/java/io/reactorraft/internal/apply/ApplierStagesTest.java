package io.reactorraft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.reactorraft.internal.threads.SerialQueue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Sinks;
import reactor.test.scheduler.VirtualTimeScheduler;

class ApplierStagesTest {
    private final List<Object> told = new ArrayList<>();
    private final ApplierStages stages = new ApplierStages(new SerialQueue(VirtualTimeScheduler.create()), told::add);

    @Test
    void aStepThatTheDesignLacksIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> stages.moveTo(ApplierStage.REBUILDING))
                .withMessage("the applier cannot go from APPLYING to REBUILDING");
        stages.moveTo(ApplierStage.ENDED);
        assertThatIllegalStateException().isThrownBy(() -> stages.moveTo(ApplierStage.APPLYING));
    }

    @Test
    void anAnswerCountsOnlyInTheStageThatAskedForIt() {
        Sinks.One<String> late = Sinks.one();
        Sinks.One<String> awaited = Sinks.one();
        stages.await(ApplierStage.READING, late.asMono(), told::add);
        stages.moveTo(ApplierStage.RESTORING);
        stages.moveTo(ApplierStage.APPLYING);
        stages.await(ApplierStage.READING, awaited.asMono(), told::add);
        late.tryEmitError(new IndexOutOfBoundsException("compacted"));
        awaited.tryEmitValue("entries");
        assertThat(told).containsExactly("entries");
    }
}
