package io.reactorraft.simulation.failover;

import static io.reactorraft.simulation.failover.FailoverModel.WINDOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.simulation.failover.FailoverModel.Flaw;
import io.reactorraft.simulation.failover.FailoverModel.State;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for a failover of the store are enough, and each of them is needed. */
@Tag("campaign")
class FailoverModelTest {

    @Test
    void onlyOneVoterContinuesAloneIfTheFailoverOutlastsTheWindow() {
        assertThat(new FailoverModel(Flaw.NONE, WINDOW).reaches(FailoverModelTest::areBothAlone))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eitherVoterCanContinueAloneAfterAFailover(int voter) {
        FailoverModel model = new FailoverModel(Flaw.NONE, WINDOW);

        assertThat(model.reaches(state -> state.isAlone(voter)
                        && state.store().standby() == null
                        && state.store().row().whole() == voter))
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE", "RECORD_NAMES_NO_LEADER"})
    void bothContinueAloneIfARuleIsChanged(Flaw flaw) {
        assertThat(new FailoverModel(flaw, WINDOW).reaches(FailoverModelTest::areBothAlone))
                .isTrue();
    }

    @Test
    void bothMayContinueAloneAfterAFasterFailover() {
        assertThat(new FailoverModel(Flaw.NONE, WINDOW - 1).reaches(FailoverModelTest::areBothAlone))
                .isTrue();
    }

    @Test
    void onlyOneVoterOfATermWritesTheRecordAfterAnyFailover() {
        assertThat(new FailoverModel(Flaw.NONE, 0).reaches(FailoverModelTest::hasTwoWriters))
                .isFalse();
        assertThat(new FailoverModel(Flaw.RECORD_NAMES_NO_LEADER, 0).reaches(FailoverModelTest::hasTwoWriters))
                .isTrue();
    }

    private static boolean areBothAlone(State state) {
        return state.isAlone(0) && state.isAlone(1);
    }

    private static boolean hasTwoWriters(State state) {
        return state.store().hasTwoWritersInATerm();
    }
}
