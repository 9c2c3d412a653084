package io.reactorraft.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class FailuresNameTheirLogTest {
    private static final String ON_PURPOSE = "fails on purpose, and only the enclosing test runs it";

    @ParameterizedTest
    @ValueSource(classes = {InATest.class, InTheSetUp.class, InTheTearDown.class, InADynamicTest.class})
    void aFailureNamesItsLogWhereverTheClassFails(Class<?> failing) {
        SummaryGeneratingListener results = new SummaryGeneratingListener();

        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(failing))
                                .configurationParameter("junit.jupiter.conditions.deactivate", "*DisabledCondition")
                                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                                .configurationParameter(FailuresNameTheirLog.FOLDER, "/reports")
                                .build(),
                        results);

        assertThat(results.getSummary().getFailures())
                .singleElement()
                .satisfies(failure -> assertThat(failure.getException())
                        .hasMessage("wrong")
                        .hasStackTraceContaining("/reports/" + failing.getName() + "-output.txt"));
    }

    @Disabled(ON_PURPOSE)
    static class InATest {
        @Test
        void fails() {
            fail("wrong");
        }
    }

    @Disabled(ON_PURPOSE)
    static class InTheSetUp {
        @BeforeAll
        static void fails() {
            fail("wrong");
        }

        @Test
        void isNotReached() {}
    }

    @Disabled(ON_PURPOSE)
    static class InTheTearDown {
        @AfterAll
        static void fails() {
            fail("wrong");
        }

        @Test
        void passes() {}
    }

    @Disabled(ON_PURPOSE)
    static class InADynamicTest {
        @TestFactory
        DynamicTest fails() {
            return DynamicTest.dynamicTest("fails", () -> fail("wrong"));
        }
    }
}
