package io.reactorraft.benchmarks.accounts;

import io.reactorraft.benchmarks.load.BenchmarkException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The room that a folder takes on its disk. It asks {@code du}, because Java cannot see the holes of a sparse file. */
public final class DiskUse {
    private DiskUse() {}

    /**
     * In MiB, without the subfolder {@code except} and without hard links to its files; 0 if there is no such folder. Files may come and
     * go meanwhile.
     */
    public static double mebibytes(Path folder, String except) throws InterruptedException {
        return ofLast(folder, "du", "-sk", folder.resolve(except).toString(), folder.toString());
    }

    public static double mebibytes(Path folder) throws InterruptedException {
        return ofLast(folder, "du", "-sk", folder.toString());
    }

    /** {@code du} counts a file only for the first of its arguments that has the file. */
    private static double ofLast(Path folder, String... command) throws InterruptedException {
        if (!Files.exists(folder)) {
            return 0;
        }
        try {
            Process du = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String answer = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            du.waitFor();
            if (answer.isEmpty()) {
                throw new BenchmarkException("du did not measure " + folder + ": is it that of GNU?");
            }
            String last = answer.substring(answer.stripTrailing().lastIndexOf('\n') + 1);
            return Long.parseLong(last.split("\\s", 2)[0]) / 1024.0;
        } catch (IOException failed) {
            throw new BenchmarkException("cannot run du", failed);
        }
    }
}
