package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.internal.datastructures.lock.AbstractFencedLockBasicTest;
import org.junit.Before;
import org.junit.Ignore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.runner.JUnitCore;
import org.junit.runner.Result;

/** Hazelcast's tests of its {@code FencedLock}, which are of JUnit 4. */
@Tag("slow")
class HazelcastSuiteTest {

    @ParameterizedTest
    @ValueSource(classes = {Embedded.class, ThroughTheClient.class})
    void passesTheTestsOfFencedLock(Class<?> suite) {
        Result result = JUnitCore.runClasses(suite);

        assertThat(result.getFailures()).isEmpty();
        assertThat(result.getRunCount()).isEqualTo(20);
    }

    /** With members of a group. */
    public static final class Embedded extends Suite {
        @Override
        Form form() {
            return Members.shared();
        }
    }

    /** With a client of servers. */
    public static final class ThroughTheClient extends Suite {
        @Override
        Form form() {
            return Clients.shared();
        }
    }

    /** Left out are those that look into the sessions and the registry of Hazelcast. */
    public abstract static class Suite extends AbstractFencedLockBasicTest {
        private static int locks;

        abstract Form form();

        @Override
        @Before
        public void setup() {
            lock = new HazelcastLock("hazelcast " + locks++, form().one());
        }

        @Override
        protected String getProxyName() {
            return "ours";
        }

        @Override
        protected HazelcastInstance[] createInstances() {
            return new HazelcastInstance[0];
        }

        @Override
        protected HazelcastInstance getPrimaryInstance() {
            throw new UnsupportedOperationException();
        }

        @Override
        @Ignore
        @org.junit.Test
        public void testReentrantLockFails_whenSessionClosed() {}

        @Override
        @Ignore
        @org.junit.Test
        public void testReentrantTryLockFails_whenSessionClosed() {}

        @Override
        @Ignore
        @org.junit.Test
        public void testReentrantTryLockWithTimeoutFails_whenSessionClosed() {}

        @Override
        @Ignore
        @org.junit.Test
        public void testUnlockFails_whenSessionClosed() {}

        @Override
        @Ignore
        @org.junit.Test
        public void testUnlockFails_whenNewSessionCreated() {}

        @Override
        @Ignore
        @org.junit.Test
        public void testGetFenceFails_whenNewSessionCreated() {}

        @Override
        @Ignore
        @org.junit.Test
        public void testFailedTryLock_doesNotAcquireSession() {}

        @Override
        @Ignore
        @org.junit.Test
        public void test_destroy() {}

        @Override
        @Ignore
        @org.junit.Test
        public void testUnlock_whenPendingLockOfOtherThread() {}
    }
}
