package io.reactorraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The process itself, where no locale is set. */
class RaftServerTest {

    /** The shell writes the key's bytes, whatever the locale of this test is; nobody listens at port 1. */
    private static final String PUT = "exec \"$0\" -cp \"$1\" " + RaftServer.class.getName()
            + " put \"$(printf \"$2\")\" x --timeout 100ms --endpoints http://127.0.0.1:1";

    @Test
    void aKeyThatTheLocaleGarblesIsRefusedAndNotWritten() throws Exception {
        Ran ran = put("C", "gr\\303\\274\\303\\237e");
        assertThat(ran.code).as(ran.err).isEqualTo(2);
        assertThat(ran.err).contains("'gr\uFFFD", "set one of UTF-8").hasLineCount(1);
    }

    @Test
    @Tag("slow")
    void theUnicodeReplacementCharacterIsAKeyLikeAnyOther() throws Exception {
        Ran ran = put("C.UTF-8", "\\357\\277\\275");
        assertThat(ran.code).as(ran.err).isEqualTo(5);
    }

    private record Ran(int code, String err) {}

    private static Ran put(String locale, String key) throws IOException, InterruptedException {

        ProcessBuilder builder = new ProcessBuilder("sh", "-c", PUT, Java.program(), Java.classPath(), key);
        builder.environment().put("LC_ALL", locale);
        Process process =
                builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        try {
            String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            return new Ran(process.exitValue(), err);
        } finally {
            process.destroyForcibly();
        }
    }
}
