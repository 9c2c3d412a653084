package io.reactorraft.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class SlowQuickCasesTest {
    private static final AtomicLong NANOS = new AtomicLong();

    @Test
    void eachQuickCaseOfMoreThanASecondIsNamedWithItsTime() {
        assertThat(linesOf(Mixed.class))
                .containsExactlyInAnyOrder(
                        "A quick case took 1.1 s: SlowQuickCasesTest$Mixed.takes 1100 ms",
                        "A quick case took 60.0 s: SlowQuickCasesTest$Mixed.takesAMinute");
    }

    @Test
    void theCasesOfACampaignAreNotNamed() {
        assertThat(linesOf(Campaign.class)).isEmpty();
    }

    @Test
    void everyRunOfTestsHasTheListener() {
        assertThat(ServiceLoader.load(TestExecutionListener.class)).hasAtLeastOneElementOfType(SlowQuickCases.class);
    }

    private static List<String> linesOf(Class<?> tests) {
        List<String> lines = new ArrayList<>();
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(tests))
                                .build(),
                        new SlowQuickCases(lines::add, NANOS::get));
        return lines;
    }

    private static void pass(Duration time) {
        NANOS.addAndGet(time.toNanos());
    }

    static class Mixed {
        @ParameterizedTest(name = "{0} ms")
        @ValueSource(ints = {900, 1000, 1100})
        void takes(int millis) {
            pass(Duration.ofMillis(millis));
        }

        @Test
        void takesAMinute() {
            pass(Duration.ofMinutes(1));
        }

        @Test
        @Tag("slow")
        void isSlow() {
            pass(Duration.ofMinutes(1));
        }
    }

    @Tag("campaign")
    static class Campaign {
        @Test
        void takesAMinute() {
            pass(Duration.ofMinutes(1));
        }
    }
}
