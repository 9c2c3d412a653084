package io.reactorraft.simulation.deployment;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What many runs have to reach together, or they prove nothing. */
public enum Reached {
    ACKNOWLEDGED_WRITE(500, 500),
    ACKNOWLEDGED_WRITE_OF_A_SESSION(200, 200),
    LINEARIZABLE_READ(500, 500),
    WRITE_REJECTED_FOR_ITS_STATE(25, 25),
    COMPARED_CHECK(2_000, 2_000),
    COMPARED_HASH(50, 50),
    GRANT(500, 500),
    PLANNED_STOP(100, 50),
    ROLLOUT(15, 2),
    ROLLOUT_HELD_UP(10, null),
    LATE_LIST(4, null),
    KILL(50, 40),
    PAUSE(10, 5),
    PARTITION(15, 5),
    RESTART_IN_PLACE(10, 3),
    REUSED_ADDRESS(30, 20),
    DELETION_OF_EVERYTHING(5, null),
    EMPTY_GROUP(100, 100),
    GROUP_FROM_A_SURVIVOR(10, null),
    MEMBERSHIP_ENDED(15, 15),
    SESSION_OF_AN_EARLIER_GROUP_REFUSED(2, null),
    WAIT_EXPLAINED(3, null),
    BOOTSTRAP_WITHOUT_A_LISTED_ADDRESS(1, null),
    FIVE_VOTERS(5, 3),
    TWO_GROUPS_UNDER_A_LYING_LIST(3, null),
    STATE_SAVED(3, null),
    MORE_THAN_TWENTY_INSTANCES(0, null),
    STREAMED_COMMAND(500, null),
    STREAM_ACROSS_MEMBERSHIPS(1, null),
    GAP_COMPACTED(1, null),
    GAP_OTHER_HISTORY(15, null),
    GROUP_FROM_THE_STORE(null, 20),
    GROUP_FROM_AN_EARLIER_SAVE(null, null),
    ALL_STOP_AT_ONCE(null, 5),
    ALL_STOP_IN_TURN(null, 5),
    LOST_ANSWER(null, 20),
    LATE_WRITE(null, 5),
    CLAIMS_SPILLED(null, 10),
    LONG_SESSION(null, 4),
    LEADER_ONLY_WORK(null, 150),
    FIRING(null, 300),
    FIRINGS_ACCOUNTED_FOR(null, 100),
    RUN_ON_REQUEST(null, 50),
    RUN_BROKEN_OFF(null, 10),
    RUN_TIMED_OUT(null, 2),
    RETRY(null, 25),
    REPEAT(null, 5),
    LATE_OUTCOME(null, 2),
    JOB_PAUSED_OR_RESUMED(null, 10),
    OUTCOME_OUTLASTS_AN_OUTAGE(null, 1),
    OUTCOME_MEETS_ANOTHER_OWNER(null, 1),
    OUTCOME_OUTLASTS_ITS_GROUP(null, 1),
    OUTCOME_MEETS_ITS_OWN_JOB(null, 1),
    CLAIMS_RACE_THE_LOG(null, 1),
    ORDERLY_RESTART(null, 1),
    LEADER_STOPS_FIRST(null, 1),
    LEADER_OF_THREE_KILLED(null, 1),
    MAJORITY_DIES(null, 1),
    ONE_OF_TWO_DIES(null, 1),
    BOTH_OF_TWO_ASK(null, 1),
    ONE_FAULT_OF_TWO_AT_A_TIME(null, 1),
    FOLLOWER_OF_TWO_TAKES_NO_ENTRIES(null, 1),
    FOLLOWER_OF_TWO_DIES_BEFORE_A_PROMOTION(null, 1),
    ALL_DIE(null, 1),
    ALL_DIED_LONG_AGO(null, 1),
    MEMBERS_GET_THE_STORE_LAST(null, 1),
    NEWCOMER_TRUSTS_THE_AGE(null, 1),
    LONG_OUTAGE(null, 1),
    STUCK_NEWCOMERS(null, 1),
    IDLE_GROUP(null, 1),
    SURVIVOR_HANGS(null, 1),
    LEADER_OF_TWO_LACKS_THE_STORE(null, 1),
    LEADER_OF_FOUR_LACKS_THE_STORE(null, 1),
    TAKEOVER_RACES_THE_FIRST_RENEWAL(null, 1),
    LIVING_GROUP_REPLACED(null, 1),
    RENEWAL_ANSWERED_LATE(null, 1),
    LEADER_SLEEPS(null, 1),
    CUT_OFF_LEARNER_HOLDS_A_LOCK(null, 1),
    LONG_SESSION_OPENS(null, 1),
    CLAIM_LANDS_LATE(null, 1),
    DEPOSED_LEADER_REACHES_THE_STORE(null, 1),
    SURVIVOR_LAGS(null, 1),
    SURVIVORS_DIFFER(null, 1),
    SURVIVOR_STOPPED(null, 1),
    MAP_OUTLASTS_A_CRASH(null, 1),
    FOUNDER_DIES(null, 1),
    TAKEOVER_NOT_ANSWERED(null, 1),
    SAVE_LANDS_LATE(null, 1),
    CLOCKS_JUMP(null, 1),
    CLAIMS_OUTLAST_A_CRASH(null, 1),
    OUTCOME_OUTLASTS_A_CRASH(null, 1),
    ALL_DIE_AT_A_CALL(null, 1),
    ROW_RACES_THE_TAKEOVER(null, 1),
    ROW_LANDS_AFTER_AN_ELECTION(null, 1),
    NEXT_LEADER_LACKS_THE_STORE(null, 1),
    LAST_ROWS_LOST(null, 1),
    STORED_LOG_COMPACTED(null, 20),
    UNREADABLE_RECORD(null, 1),
    OLD_COPY_OF_THE_STORE(null, 1),
    STORE_TURNED_BACK(null, 1),
    FAILOVER_WITH_ONE_REPLICA(5),
    FAILOVER_WITH_TWO_REPLICAS(30),
    FAILOVER_WITH_THREE_REPLICAS(5),
    TIE_LOST_IN_A_FAILOVER(15),
    TAKEOVER_LOST_IN_A_FAILOVER(3),
    FAILOVER_WITHIN_THE_WINDOW(10),
    GROUP_FORKED(2),
    WRITES_LOST_IN_A_FAILOVER(10),
    CRASH_DURING_AN_OUTAGE(4),
    CRASH_BESIDE_A_SLOW_STORE(4),

    FOLLOWING_CANARY_HALTED(null, null, null, 10),
    LEADING_CANARY_HALTED_THE_OTHERS(null, null, null, 50),
    CANARY_OF_TWO(null, null, null, 15),
    CANARY_WITH_A_LIST(null, null, null, 5),
    HALTED_RESTARTED_FIRST(null, null, null, 10),
    CANARY_STOPPED_FIRST(null, null, null, 15),
    CANARY_STOPPED_AFTER_A_LONG_PAUSE(null, null, null, 5),
    CANARY_KILLED(null, null, null, 5),
    HALTED_BESIDE_A_NEW_LEADER(null, null, null, 0),
    ALL_STAY_HALTED(null, null, null, 0),
    REPLAY_REFUSED_WITHOUT_THE_CANARY(null, null, null, 2),
    ACKNOWLEDGEMENT_THAT_THE_GROUP_REJECTED(null, null, null, 0);

    private static final int FEWEST_RUNS = 25;

    private final @Nullable Integer withList;
    private final @Nullable Integer withStore;
    private final @Nullable Integer withStandby;
    private final @Nullable Integer withCanary;

    /** The simulations, which differ in how their instances meet. */
    public enum Form {
        LIST,
        STORE,
        STANDBY,
        /** One instance has other code. */
        CANARY
    }

    /** How often in a hundred runs of each simulation; null: that simulation does not ask for it. */
    Reached(@Nullable Integer withList, @Nullable Integer withStore) {
        this(withList, withStore, null, null);
    }

    /** How often in a hundred runs of the simulation of failovers. */
    Reached(int withStandby) {
        this(null, null, withStandby, null);
    }

    Reached(
            @Nullable Integer withList,
            @Nullable Integer withStore,
            @Nullable Integer withStandby,
            @Nullable Integer withCanary) {
        this.withList = withList;
        this.withStore = withStore;
        this.withStandby = withStandby;
        this.withCanary = withCanary;
    }

    private @Nullable Integer inHundredRuns(Form form) {
        return switch (form) {
            case LIST -> withList;
            case STORE -> withStore;
            case STANDBY -> withStandby;
            case CANARY -> withCanary;
        };
    }

    /** What a simulation asks for. */
    public static List<Reached> of(Form form) {
        return Arrays.stream(values())
                .filter(each -> each.inHundredRuns(form) != null)
                .toList();
    }

    /** How often this has to happen in so many runs. */
    public long leastIn(long runs, Form form) {
        int times = Objects.requireNonNullElse(inHundredRuns(form), 0);
        long share = times * runs / (runs < 100 ? 200 : 100); // few runs vary more
        return runs < FEWEST_RUNS || (form == Form.CANARY && times == 0) ? 0 : Math.max(share, runs / 1_000);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
