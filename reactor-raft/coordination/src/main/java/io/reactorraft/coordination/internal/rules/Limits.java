package io.reactorraft.coordination.internal.rules;

import java.time.Duration;

/** The limits of the replicated state. Every replica must refuse the same command, so these are not settings. */
public final class Limits {
    /** Characters of the name of a lock or leadership, of a key and of an instance. */
    public static final int MAX_NAME = 512;

    /** Processes that may use the coordination at a time. */
    public static final int MAX_SESSIONS = 10_000;

    /** The same under {@link Rules#FIRST}. */
    public static final int FIRST_MAX_SESSIONS = 1_000;

    /** Jobs that the group remembers. */
    public static final int MAX_JOBS = 10_000;

    /** Characters of the description of a schedule, and of the error of a run. */
    public static final int MAX_JOB_TEXT = 256;

    /** Names held at a time, and requests that wait for one. */
    public static final int MAX_REQUESTS = 200_000;

    /** Bytes of all names that are held, in UTF-8. Since {@link Rules#SECOND}. */
    public static final long MAX_NAME_BYTES = 16 * 1024 * 1024;

    /** Ranges of request numbers of one session: see {@code ClosedRequests}. */
    public static final int MAX_RANGES = 2 * MAX_REQUESTS;

    /** The same for the session of a client, which may leave out numbers as it likes. */
    public static final int MAX_CLIENT_RANGES = 1_000;

    /** Bytes of one value of the map. */
    public static final int MAX_VALUE_BYTES = 256 * 1024;

    /** Bytes of all entries of all maps, as the store's tree counts them. */
    public static final long MAX_MAP_BYTES = 16 * 1024 * 1024;

    /** Time without a heartbeat until a process counts as gone, unless the application sets another. */
    public static final Duration DEFAULT_SESSION_TIME = Duration.ofSeconds(15);

    /** Less than this, and a short collection of garbage costs a process its locks. */
    public static final int MIN_SESSION_MILLIS = 100;

    /** The same for clients: their heartbeats must outlast an election. */
    public static final int MIN_CLIENT_SESSION_MILLIS = 5_000;

    /** More than this, and a dead process keeps its locks too long. */
    public static final int MAX_SESSION_MILLIS = 10 * 60 * 1000;

    private Limits() {}
}
