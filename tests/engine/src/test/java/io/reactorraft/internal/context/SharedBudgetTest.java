package io.reactorraft.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedBudgetTest {
    private final SharedBudget budget = new SharedBudget(1_000);

    private static int fill(SharedBudget.Account account) {
        int held = 0;
        while (account.reserve(1)) {
            held++;
        }
        return held;
    }

    @Test
    void eachGroupThatIsStuckLeavesHalfOfTheRestToTheOthers() {
        assertThat(Stream.generate(budget::account).limit(3).map(SharedBudgetTest::fill))
                .containsExactly(500, 250, 125);
    }

    @Test
    void anyNumberOfGroupsStaysWithinTheLimit() {
        List<SharedBudget.Account> groups =
                Stream.generate(budget::account).limit(2_000).toList();
        assertThat(groups.stream().mapToInt(SharedBudgetTest::fill).sum()).isEqualTo(1_000);
    }

    @Test
    void anAppendThatIsLargerThanTheBudgetIsTakenAlone() {
        assertThat(budget.account().reserve(1_500)).isTrue();
        assertThat(budget.account().reserve(1)).isFalse();
    }

    @Test
    void aGroupThatEndsGivesAllBackOnce() {
        SharedBudget.Account ended = budget.account();
        int held = fill(ended);
        ended.close();
        ended.release(held);
        assertThat(fill(budget.account())).isEqualTo(500);
    }
}
