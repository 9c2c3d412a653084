package io.reactorraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClientBytesTest {

    private final ClientBytes clients = new ClientBytes(100);

    @Test
    void sharesAddUpToTheLimitAndNoFurther() {
        ClientBytes.Share one = clients.share();
        ClientBytes.Share two = clients.share();
        assertThat(one.take(60)).isTrue();
        assertThat(two.take(40)).isTrue();
        assertThat(two.take(1)).isFalse();
        assertThat(clients.taken()).as("what was refused is not counted").isEqualTo(100);

        one.close();
        assertThat(clients.taken()).isEqualTo(40);
        assertThat(two.take(60)).isTrue();
        two.close();
        assertThat(clients.taken()).isZero();
    }

    @Test
    void eventsLeaveHalfOfTheRoomToRequests() {
        ClientBytes.Share events = clients.share();
        assertThat(events.takeForEvent(50)).isTrue();
        assertThat(events.takeForEvent(1)).isFalse();
        assertThat(clients.share().take(50)).isTrue();
    }

    @Test
    void aClosedShareGivesBackOnceAndTakesNoMore() {
        ClientBytes.Share share = clients.share();
        share.take(10);
        share.close();
        share.close();
        assertThat(share.take(1000))
                .as("the last bytes of a request that just timed out")
                .isTrue();
        share.add(10);
        assertThat(clients.taken()).isZero();
    }
}
