package io.reactorraft.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.torture.WatchLog.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checks of Java clients see what they are there for. */
class JavaClientChecksTest {
    private final Finding finding = new Finding();
    private final Holders holders = new Holders(finding);
    private final WatchLog log = new WatchLog("watch", "");

    @Test
    void holdersMayFollowEachOtherButNotOverlap() {
        holders.begin("a", "one", 1).end();
        holders.begin("a", "two", 3);
        holders.begin("b", "one", 2);
        assertThat(finding.isMade()).isFalse();

        holders.begin("a", "three", 4);

        assertThatThrownBy(finding::throwIfMade).hasMessageContainingAll("three", "beside two");
    }

    @Test
    void aFenceMustRise() {
        holders.begin("a", "one", 2).end();
        holders.begin("a", "two", 2);
        assertThatThrownBy(finding::throwIfMade).hasMessageContaining("after one");
    }

    @Test
    void aChangeThatComesTwiceOrIsLeftOutIsSeen() {
        log.told(Event.of(1, "r0", "a"));
        assertThatThrownBy(() -> log.told(Event.of(1, "r0", "a"))).hasMessageContaining("twice");

        Event third = Event.of(3, "r0", "c");
        log.told(third);

        assertThatThrownBy(() -> new WatchTruth().judge(List.of(log), 3, List.of(third)))
                .hasMessageContaining("2 changes between revisions 0 and 3");
    }

    @Test
    void aWriteThatWasAppliedTwiceIsSeen() {
        log.told(Event.of(1, "r0", "a"));
        log.told(Event.of(2, "r0", "b"));
        JavaClients.requireWrittenOnce(log);

        log.told(Event.of(3, "r0", "a"));

        assertThatThrownBy(() -> JavaClients.requireWrittenOnce(log)).hasMessageContaining("applied twice");
    }
}
