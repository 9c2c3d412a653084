package io.reactorraft.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.spring.OnTimer;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;

/** Tables in a slice of an application, which has only the beans that the annotation brings. */
@SpringBootTest
@AutoConfigureTestRaft
class TablesInTestsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Autowired
    private TestRaft raft;

    @Autowired
    private Hall hall;

    record Release(int seat) {}

    record Hall(Tables tables) {
        Hall {
            tables.table("seats", Integer.class, String.class);
        }

        Table<Integer, String> seats() {
            return tables.table("seats", Integer.class, String.class);
        }

        @OnTimer
        void release(Release due, Tx tx) {
            tx.remove(seats(), due.seat());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Hall.class)
    static class Slice {}

    @RepeatedTest(2)
    @DirtiesContext
    void aNewContextHasEmptyTablesAndTimePassesForItsTimers() {
        assertThat(hall.seats().list().count().block(LIMIT)).isZero();
        hall.tables()
                .execute(tx -> {
                    for (int seat = 1; seat <= 2; seat++) {
                        tx.put(hall.seats(), seat, "Ann");
                        tx.after(Duration.ofHours(seat), "release/" + seat, new Release(seat));
                    }
                })
                .block(LIMIT);

        raft.advanceTime(Duration.ofHours(1));

        hall.seats().watch(1).filter(Optional::isEmpty).blockFirst(LIMIT);
        assertThat(hall.seats().get(2).block(LIMIT)).isEqualTo("Ann");
    }
}
