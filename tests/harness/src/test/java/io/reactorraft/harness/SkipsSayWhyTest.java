package io.reactorraft.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class SkipsSayWhyTest {
    @Test
    void eachSkippedTestIsNamedWithItsReason() {
        assertThat(linesOf(Some.class))
                .containsExactlyInAnyOrder(
                        "Skipped SkipsSayWhyTest$Some.disabled: needs ZooKeeper",
                        "Skipped SkipsSayWhyTest$Some.assumes: needs root",
                        "Skipped SkipsSayWhyTest$Some.rules rule 7: does not apply");
    }

    @Test
    void aSkippedClassIsNamedOnce() {
        assertThat(linesOf(All.class)).containsExactly("Skipped SkipsSayWhyTest$All: needs a database");
    }

    @Test
    void everyRunOfTestsHasTheListener() {
        assertThat(ServiceLoader.load(TestExecutionListener.class)).hasAtLeastOneElementOfType(SkipsSayWhy.class);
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
                        new SkipsSayWhy(lines::add));
        return lines;
    }

    static class Some {
        @Test
        void passes() {}

        @Test
        @Disabled("needs ZooKeeper")
        void disabled() {}

        @Test
        void assumes() {
            assumeTrue(false, "needs root");
        }

        @TestFactory
        DynamicTest rules() {
            return DynamicTest.dynamicTest("rule 7", () -> abort("does not apply"));
        }
    }

    static class All {
        @BeforeAll
        static void assumes() {
            assumeTrue(false, "needs a database");
        }

        @Test
        void isNotReached() {}
    }
}
