package io.reactorraft.benchmarks.load;

/** Threads without which a measurement is void. */
public final class Daemons {
    private Daemons() {}

    /** A failure of the work ends the process. */
    public static void start(String name, Contender.Step work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (Exception failed) {
                        failed.printStackTrace(System.err);
                        System.exit(1);
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }
}
