package io.reactorraft.server.cli.lock;

import io.reactorraft.coordination.internal.session.SessionTrust;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A session with the cluster, which a thread keeps alive. The clock alone ends its {@link SessionTrust}, so nothing depends on the
 * heartbeat's thread. Blocks: for the main thread.
 */
final class LockSession implements GuardedJob.Trust {

    static final Duration TIME = Duration.ofSeconds(15);

    private static final Duration PAUSE = TIME.dividedBy(3);

    /** One member may take so long to confirm a heartbeat, before others are asked. */
    private static final Duration ANSWER = TIME.dividedBy(5);

    private static final Duration REST = Duration.ofMillis(100);

    private final Endpoints endpoints;
    private final long id;
    private final Thread heart = new Thread(this::beat, "raft-heartbeat");
    private volatile SessionTrust trust;
    private volatile @Nullable String ended;
    private volatile String lastFailure = "";

    private LockSession(Endpoints endpoints, long id, long sent) {
        this.endpoints = endpoints;
        this.id = id;
        this.trust = new SessionTrust(TIME, sent);
    }

    /** Opens one. Others see it under the name of this host and the id of this process. */
    static LockSession open(Endpoints endpoints) {
        String client = host() + " " + ProcessHandle.current().pid();
        long sent = System.nanoTime();
        String path = "/v1/sessions?time=" + TIME.toSeconds() + "s&client=" + KeyPath.encoded(client);
        Endpoints.Request open = new Endpoints.Request("POST", path, true); // one too many ends by itself
        LockSession session = new LockSession(endpoints, number(endpoints.send(open), "session"), sent);
        session.heart.setDaemon(true);
        session.heart.start();
        return session;
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException nameless) {
            return "unnamed";
        }
    }

    long id() {
        return id;
    }

    /** Whether a heartbeat was told that the session has ended. */
    boolean hasEnded() {
        return ended != null;
    }

    /** Waits until the session has ended, or is abandoned. On any thread. */
    void awaitEnd() throws InterruptedException {
        heart.join();
    }

    /**
     * Asks for a lock once.
     *
     * @param wait how long the member waits for it; zero: only if it is free
     * @param within how long the answer may take
     * @return the fencing token
     */
    long take(String lock, long request, Duration wait, Duration within) {
        String path = "/v1/locks/" + KeyPath.encoded(lock) + "?session=" + id + "&request=" + request
                + (wait.toMillis() > 0 ? "&wait=" + wait.toMillis() + "ms" : "");
        long fence = number(endpoints.send(new Endpoints.Request("PUT", path, false), within), "fence");
        // After an outage or a pause, too little trust is left to begin.
        if (sinceConfirmed().compareTo(PAUSE.plus(ANSWER)) > 0) {
            confirm(endpoints);
        }
        return fence;
    }

    /** Whatever else answers 200, a proxy's page for instance, has granted nothing. */
    private static long number(HttpResponse<byte[]> answer, String field) {
        return number(answer.body(), field, answer.uri().getAuthority());
    }

    static long number(byte[] answer, String field, String member) {
        long number;
        try {
            number = Json.parse(answer).path(field).asLong(0);
        } catch (IOException _) {
            number = 0;
        }
        if (number <= 0) {
            throw new RequestFailedException(
                    ExitCode.REFUSED, member + " answered without a " + field + ", as no member does");
        }
        return number;
    }

    /** Why others may have what the session had; null as long as they cannot. Never waits. */
    @Override
    public @Nullable String distrust() {
        if (ended != null || isTrusted()) {
            return ended;
        }
        String failure = lastFailure;
        return "no heartbeat was confirmed for " + trust.span().toSeconds() + " s"
                + (failure.isEmpty() ? "" : ": " + failure);
    }

    /**
     * Asks whether somebody has ended the session since the last heartbeat; null if not, or if no member tells in time. An end that is
     * told after the trust has run out may have come after this call, and does not count.
     */
    @Override
    public @Nullable String endedByOthers() {
        try {
            confirm(endpoints.copy());
            return null;
        } catch (RequestFailedException failed) {
            return isTrusted() ? ended : null;
        }
    }

    private boolean isTrusted() {
        return trust.holdsAt(System.nanoTime());
    }

    private Duration sinceConfirmed() {
        return Duration.ofNanos(System.nanoTime() - trust.sentNanos());
    }

    /** Goes on without trust, too: a session can outlast an outage, and a waiter then keeps its place. */
    private void beat() {
        Endpoints members = endpoints.copy();
        while (ended == null) {
            Duration due = PAUSE.minus(sinceConfirmed());
            Endpoints.pause(due.compareTo(REST) > 0 ? due : REST);
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
            try {
                confirm(members);
            } catch (RuntimeException failed) {
                lastFailure = ExitCode.line(failed);
            }
        }
    }

    private void confirm(Endpoints members) {
        long sent = System.nanoTime();
        try {
            members.send(new Endpoints.Request("PUT", "/v1/sessions/" + id, true), ANSWER);
        } catch (RequestFailedException failed) {
            if (isEnd(failed)) {
                ended = failed.getMessage();
            }
            throw failed;
        }
        synchronized (this) { // the main thread also sends heartbeats
            trust = trust.confirmed(sent);
        }
        lastFailure = "";
    }

    /** Whether the cluster says that the session has ended. */
    static boolean isEnd(RequestFailedException failed) {
        return failed.problem().equals("session-ended");
    }

    /** Stops the heartbeats, so the session ends by itself. */
    void abandon() {
        heart.interrupt();
    }

    /** Gives the lock back, or the place in the queue. Tries all members again and again, and fails after {@code within}. */
    void end(Duration within) {
        abandon();
        if (ended == null) {
            endpoints.copy().send(new Endpoints.Request("DELETE", "/v1/sessions/" + id, true), within);
        }
    }
}
