package io.reactorraft.server.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

class SignalsTest {

    /** Without a handler, this signal would end the tests. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aHangUpIsNoRequestToStop() throws Exception {
        assumeFalse(isHangUpIgnored(), "these tests were started with nohup");
        AtomicBoolean stopped = new AtomicBoolean();
        CountDownLatch hungUp = new CountDownLatch(1);
        Signals.handle(() -> stopped.set(true), hungUp::countDown);
        Class<?> signal = Class.forName("sun.misc.Signal");
        signal.getMethod("raise", signal)
                .invoke(null, signal.getConstructor(String.class).newInstance("HUP"));
        assertThat(hungUp.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(stopped).isFalse();
    }

    /** A process that was started with SIGHUP ignored cannot handle it. */
    private static boolean isHangUpIgnored() throws IOException {
        Path status = Path.of("/proc/self/status");
        return Files.exists(status)
                && Files.readAllLines(status).stream()
                        .filter(line -> line.startsWith("SigIgn:"))
                        .anyMatch(line ->
                                (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 1) == 1);
    }
}
