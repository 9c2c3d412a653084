package io.reactorraft.testkit.internal.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@SuppressWarnings("serial") // the tasks go to this JVM's own children only
class ChildJvmTest {
    private static final Duration AMPLE = Duration.ofMinutes(1);

    private static <T extends Serializable> T run(ChildJvm.Task<T> task, Duration limit) {
        return ChildJvm.run(task, ChildJvmTest.class.getClassLoader(), List.of(), limit);
    }

    @AfterEach
    void noChildIsLeft() {
        assertThat(ProcessHandle.current().children())
                .noneMatch(child -> child.info().commandLine().orElse("").contains("launcher.jar"));
    }

    @Test
    void theChildsThreadsAndTemporaryFilesEndWithIt() {
        String directory = run(
                () -> {
                    new Thread(ChildJvmTest::hang).start();
                    File made = new File(System.getProperty("java.io.tmpdir"), "made");
                    return made.mkdir() ? made.getParent() : ".";
                },
                AMPLE);
        assertThat(Path.of(directory)).doesNotExist();
    }

    @Test
    void aFailureShowsTheChildsException() {
        assertThatThrownBy(() -> run(() -> Integer.valueOf("no database"), AMPLE))
                .hasMessageContainingAll("with the status 1", "NumberFormatException", "no database");
    }

    @Test
    void anExitIsNoSuccess() {
        assertThatThrownBy(() -> run(ChildJvmTest::exit, AMPLE)).hasMessageContaining("without an answer");
    }

    @Test
    void aChildThatHangsIsKilled() {
        assertThatThrownBy(() -> run(ChildJvmTest::hang, Duration.ofSeconds(1)))
                .hasMessageContaining("has made no progress for 1 s");
    }

    @Test
    void aSlowChildHasTimeAsLongAsItProgresses() throws InterruptedException {
        AtomicLong waits = new AtomicLong();
        assertThat(ChildJvm.endsInSteps(() -> waits.incrementAndGet() == 10, waits::get))
                .isTrue();
        assertThat(ChildJvm.endsInSteps(() -> false, () -> 3)).isFalse();
    }

    @Test
    void whatCannotBeSentIsNamed() {
        assertThatThrownBy(() -> run(this::toString, AMPLE))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("ChildJvmTest", "static method");
    }

    @SuppressWarnings("SystemExitOutsideMain") // in the child
    private static String exit() {
        System.exit(0);
        return "";
    }

    private static String hang() {
        while (!Thread.interrupted()) {
            LockSupport.park();
        }
        return "";
    }
}
