package io.reactorraft.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class JobTest {

    @Test
    void aJobWhoseProcessesCannotBeListedEndsWhenItIsClosed() throws IOException, InterruptedException {
        String mark = UUID.randomUUID().toString();
        AtomicBoolean broken = new AtomicBoolean();
        ProcessTable table = () -> {
            if (broken.get()) {
                throw new IllegalStateException("too many open files");
            }
            return List.of();
        };
        JobProcesses processes = new JobProcesses(table, ProcessHandle.current().pid(), mark, false, pid -> false);
        ProcessBuilder builder = new ProcessBuilder("sleep", "600");
        builder.environment().put(JobProcesses.MARKS, mark);
        Process command = builder.start();
        try {
            try (Job job = new Job(new Kernel(), processes, Sentinel.start(new ProcessTable.Proc(), mark), command)) {
                broken.set(true);
                assertThatIllegalStateException().isThrownBy(() -> job.end(Duration.ZERO));
            }
            assertThat(command.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            command.destroyForcibly();
        }
    }
}
