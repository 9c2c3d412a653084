package io.reactorraft.server.process;

/**
 * A process, as one scan of the process table showed it.
 *
 * @param started when it was started, in the system's own unit; tells apart two processes that had the same id
 * @param inForeground whether its terminal sends Ctrl-C to it
 * @param zombie whether it has ended, and only waits for its parent to take its exit code
 */
record ProcessEntry(long pid, long started, long parent, String name, boolean inForeground, boolean zombie) {

    /** Reads the line of {@code /proc/PID/stat}. The name in it may have any character. */
    static ProcessEntry parse(String stat) {
        int nameStart = stat.indexOf('(');
        int nameEnd = stat.lastIndexOf(')');
        String[] fields = stat.substring(nameEnd + 2).split(" ", -1);
        boolean firstThreadEnded = fields[0].equals("Z") || fields[0].equals("X");
        int threads = Integer.parseInt(fields[17]);
        return new ProcessEntry(
                Long.parseLong(stat.substring(0, nameStart).strip()),
                Long.parseLong(fields[19]),
                Long.parseLong(fields[1]),
                stat.substring(nameStart + 1, nameEnd),
                fields[2].equals(fields[5]), // its process group, and the foreground group of its terminal
                firstThreadEnded && threads <= 1);
    }

    Id id() {
        return new Id(pid, started);
    }

    /** Names one process for good. */
    record Id(long pid, long started) {}
}
