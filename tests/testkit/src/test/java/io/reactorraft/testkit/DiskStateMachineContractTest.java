package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.testkit.FlawedTexts.Flaw;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The contract passes sound stores, and finds each flaw with the test that is meant for it. */
@Tag("slow")
class DiskStateMachineContractTest {
    @TempDir
    private Path folder;

    private interface Check {
        void run(DiskStateMachineContract<?, ?> contract) throws Exception;
    }

    abstract static class OfTexts<M extends DiskStateMachine<String, ?>> extends DiskStateMachineContract<M, String> {
        @Override
        protected String command(int number, String text) {
            return text;
        }

        @Override
        protected Duration idleTime() {
            return Duration.ZERO;
        }
    }

    abstract static class OfFile extends OfTexts<FlawedTexts> {
        private final Flaw flaw;

        OfFile(Flaw flaw) {
            this.flaw = flaw;
        }

        @Override
        protected FlawedTexts stateMachine() {
            return new FlawedTexts(flaw);
        }

        @Override
        protected List<Object> state(FlawedTexts machine) {
            return machine.state();
        }

        @Override
        protected int largeTransactionBytes() {
            return FlawedTexts.BUFFERED_TEXTS * 5000;
        }
    }

    abstract static class OfMvStore extends OfTexts<MvStoreTexts> {
        private final UnaryOperator<MVStore.Builder> settings;

        OfMvStore(UnaryOperator<MVStore.Builder> settings) {
            this.settings = settings;
        }

        @Override
        protected MvStoreTexts stateMachine() {
            return new MvStoreTexts(settings);
        }

        @Override
        protected List<Object> state(MvStoreTexts machine) {
            return machine.state();
        }
    }

    @Nested
    class AFileWithoutAFlaw extends OfFile {
        AFileWithoutAFlaw() {
            super(Flaw.NONE);
        }
    }

    @Nested
    class MvStoreWithoutAutoCommitAndItsBuffer extends OfMvStore {
        MvStoreWithoutAutoCommitAndItsBuffer() {
            super(builder -> builder.autoCommitDisabled().autoCommitBufferSize(0));
        }
    }

    @Test
    void mvStoreCommitsAFullBufferAlthoughAutoCommitIsDisabled() throws Exception {
        assertFails(
                new OfMvStore(MVStore.Builder::autoCommitDisabled) {},
                DiskStateMachineContract::aLargeTransactionIsNotCommittedEither,
                "must not commit by itself when a buffer is full");
    }

    @Test
    @SuppressWarnings("JUnitMethodInvoked") // the test is run once more, in another situation
    void mvStoreCommitsOnATimerByDefault() throws Exception {
        var contract = new OfMvStore(builder -> builder) {
            @Override
            protected Duration idleTime() {
                return Duration.ofMillis(1500);
            }
        };

        // A busy machine may hold the store's timer up, so the check runs until the timer has fired.
        assertFails(
                contract,
                it -> {
                    for (int i = 0; i < 20; i++) {
                        it.aCrashDropsWhatIsNotCommitted();
                    }
                },
                "must not commit by itself");
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aFlawIsFound(Flaw flaw) throws Exception {
        Check check = switch (flaw) {
            case NONE -> throw new IllegalArgumentException();
            case COMMITS_EACH_COMMAND -> DiskStateMachineContract::aCrashDropsWhatIsNotCommitted;
            case COMMITS_A_FULL_BUFFER, UNDOES_A_FULL_BUFFER_AT_CLOSE ->
                DiskStateMachineContract::aLargeTransactionIsNotCommittedEither;
            case COMMITS_AT_CLOSE -> DiskStateMachineContract::aCloseDropsWhatIsNotCommitted;
            case COMMITS_FOR_A_SNAPSHOT -> DiskStateMachineContract::takingASnapshotCommitsNothing;
            case NOTE_IN_ANOTHER_FILE -> DiskStateMachineContract::theNoteIsNotInAFileApartFromTheData;
            case NOTE_IN_A_LATER_RECORD, NOTE_IN_AN_EARLIER_RECORD ->
                DiskStateMachineContract::theNoteAndTheDataAreOneTransactionInTheStoresLog;
            case SKIPS_A_COMMIT_WITHOUT_CHANGES -> DiskStateMachineContract::aCommitIsThereAfterACrashAndAfterAClose;
            case CACHE_OUTLASTS_CLOSE -> DiskStateMachineContract::nothingInMemoryOutlastsCloseAndOpen;
            case CACHE_OUTLASTS_THE_FILES -> DiskStateMachineContract::aStoreIsNewAfterItsDirectoryWasEmptied;
            case SNAPSHOT_AT_SUBSCRIPTION -> DiskStateMachineContract::aSnapshotIsCapturedBeforeTheCallReturns;
            case SNAPSHOT_OF_THE_LAST_COMMIT -> DiskStateMachineContract::aSnapshotHasEveryAppliedCommandOrFails;
            case RESTORES_TO_MEMORY, COMMITS_EACH_COMMAND_AFTER_A_RESTORE ->
                DiskStateMachineContract::aRestoredStateIsDurableAfterACommit;
            case FAILS_AT_A_SECOND_CLOSE -> DiskStateMachineContract::closingAStoreThatIsNotOpenDoesNothing;
        };

        assertFails(new OfFile(flaw) {}, check, "");
    }

    private void assertFails(DiskStateMachineContract<?, ?> contract, Check check, String message) throws Exception {
        contract.workIn(folder);
        assertThatThrownBy(() -> check.run(contract))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(message);
        try {
            contract.closeAll();
        } catch (IOException closedAlready) {
            // That is one of the flaws.
        }
    }
}
