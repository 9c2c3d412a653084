package io.reactorraft.simulation.tables;

/** What an instance has observed, with the time of a clock that all instances share. */
public record Note(Kind kind, long nanos, String text) {
    /** Says what the text is. */
    public enum Kind {
        /** The run whose result or exception a caller has got. */
        ANSWERED,
        /** A call that has failed with the promise that nothing has changed. */
        FAILED,
        /** A call that was cancelled, or whose outcome is unknown. */
        UNKNOWN,
        /** An event's id, its place among the events of its run, and that run. */
        DELIVERED,
        /** The copy of a live stream's subscriber, as a run that reads those rows. */
        SHOWN,
        /** A situation that the seeds are meant to reach. */
        REACHED,
        /** What is wrong whatever else has happened. */
        WRONG
    }

    /** Reads what {@link #toString} has written. */
    public static Note parse(String line) {
        String[] words = line.split(" ", 3);
        return new Note(Kind.valueOf(words[0]), Long.parseLong(words[1]), words[2]);
    }

    @Override
    public String toString() {
        return kind + " " + nanos + " " + text;
    }
}
