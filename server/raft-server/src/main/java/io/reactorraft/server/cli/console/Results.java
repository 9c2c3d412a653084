package io.reactorraft.server.cli.console;

import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * The stream to which commands print their results, in UTF-8. A write that fails is an {@link OutputLostException} and
 * ends the command; a plain {@link PrintStream} would go on as if all had arrived.
 */
public final class Results extends PrintStream {

    private final OutputStream to;

    public Results(OutputStream to) {
        super(new BufferedOutputStream(new Strict(to)), true, StandardCharsets.UTF_8);
        this.to = to;
    }

    /** Whether this is a pipe whose reader has ended. Asks the system, without writing. */
    public boolean readerHasGone() {
        try {
            return to instanceof FileOutputStream file && PipeReader.hasGone(file.getFD());
        } catch (IOException closed) {
            return true;
        }
    }

    private static final class Strict extends OutputStream {
        private final OutputStream to;
        private boolean told;

        Strict(OutputStream to) {
            this.to = to;
        }

        @Override
        public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            try {
                to.write(bytes, from, length);
            } catch (IOException lost) {
                tell(lost);
            }
        }

        @Override
        public void flush() {
            try {
                to.flush();
            } catch (IOException lost) {
                tell(lost);
            }
        }

        /** Once: buffers on the way are flushed again while the command ends. */
        private void tell(IOException lost) {
            if (!told) {
                told = true;
                String why = String.valueOf(lost.getMessage());
                throw new OutputLostException(
                        "the result could not be written: " + why,
                        why.toLowerCase(Locale.ROOT).contains("broken pipe"));
            }
        }
    }
}
