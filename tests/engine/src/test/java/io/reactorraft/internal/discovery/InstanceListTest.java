package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.internal.discovery.Deployment.Pod;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/** An instance without a given address looks for its own in the list. */
class InstanceListTest {

    private static final String LISTED = "127.0.0.1:7001";

    @Test
    void theAlarmNamesAPortThatTheListLacks() {
        assertThat(alarmOf("0.0.0.0:7002")).contains("listens at 0.0.0.0:7002", "with that port", LISTED);
    }

    @Test
    void theListedPortRaisesNoAlarm() {
        assertThat(alarmOf("0.0.0.0:7001")).isEmpty();
    }

    private static String alarmOf(String listen) {
        Deployment pods = new Deployment();
        Pod pod = pods.add(1);
        pods.listed.clear();
        pods.listed.add(LISTED);
        InstanceList listing = new InstanceList(pod.instanceThatListensAt(listen));
        listing.begin();
        pods.pass(Deployment.SETTLE);

        StepVerifier.create(listing.lookUp())
                .expectNext(List.of(LISTED))
                .expectComplete()
                .verify(Duration.ofSeconds(30));
        return listing.alarm().map(Alarm::message).orElse("");
    }
}
