package io.reactorraft.server.cli.lock;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.text.SettingText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request for one lock over HTTP, from the wait to the release. A waiter has nothing to lose: it keeps its place
 * while members come and go, and opens another session if its session has ended. Blocks: for the main thread. An
 * interrupt ends the wait.
 */
final class HttpLockRequest implements AutoCloseable {

    /** After so long the request is made again: the member that has it may be cut off from the others. */
    private static final Duration ROUND = Duration.ofSeconds(30);

    /** The longest time that a member waits. */
    private static final Duration MAX_DURATION = Duration.ofHours(1);

    private static final Duration REST = Duration.ofMillis(200);

    /** For the end of a session that has no lock to give back, or no trust. */
    static final Duration LAST_WORD = Duration.ofSeconds(2);

    private final Endpoints endpoints;
    private final Duration timeout;
    private final String name;
    private final Consumer<String> notices;
    private @Nullable LockSession session;
    private long request;
    private boolean granted;

    /** A lock that this process has. */
    record Grant(LockSession session, long fence) {}

    HttpLockRequest(ClientOptions options, String name, Consumer<String> notices) {
        this.endpoints = new Endpoints(options);
        this.timeout = options.timeout;
        this.name = name;
        this.notices = notices;
    }

    /**
     * Waits for the lock. A cluster that does not answer is tried for the wait or the timeout, whichever is longer.
     *
     * @param wait null: as long as it takes, once the cluster has answered. So a wrong address is no endless wait
     */
    Grant await(@Nullable Duration wait) {
        Duration patience = wait == null ? ChronoUnit.FOREVER.getDuration() : wait;
        long begun = System.nanoTime();
        boolean told = false;
        while (true) {
            try {
                return ask(patience.minusNanos(System.nanoTime() - begun));
            } catch (RequestFailedException failed) {
                Duration passed = Duration.ofNanos(System.nanoTime() - begun);
                boolean waitIsOver = passed.compareTo(patience) >= 0;
                if (failed.problem().equals("locked") && waitIsOver) {
                    throw notRun(ExitCode.NOT_APPLIED, "somebody else has the lock '" + SettingText.shown(name) + "'");
                }
                boolean answered = prepareNextTry(failed);
                boolean neverAnswered = wait == null && request == 0;
                if (neverAnswered || (waitIsOver && passed.compareTo(timeout) >= 0) || Thread.interrupted()) {
                    throw notRun(ExitCode.NOT_APPLIED, failed.getMessage());
                }
                if (!answered && !told && !waitIsOver && passed.compareTo(timeout) >= 0) {
                    notices.accept("goes on waiting for the lock: " + failed.getMessage());
                    told = true;
                }
                Endpoints.pause(REST);
            }
        }
    }

    private Grant ask(Duration left) {
        long begun = System.nanoTime();
        if (session == null) {
            session = LockSession.open(endpoints);
            request = 1;
        }
        Duration rest = left.minusNanos(System.nanoTime() - begun);
        Duration wait = rest.isNegative() ? Duration.ZERO : rest.compareTo(MAX_DURATION) < 0 ? rest : MAX_DURATION;
        long fence = session.take(name, request, wait, wait.compareTo(ROUND) < 0 ? wait.plus(timeout) : ROUND);
        String distrust = session.distrust();
        if (distrust != null) {
            throw new RequestFailedException(
                    ExitCode.NOT_APPLIED, distrust); // the next request tells what became of the session
        }
        granted = true;
        return new Grant(session, fence);
    }

    /** Throws if trying again is of no use. Answers false if the failure shows an outage. */
    private boolean prepareNextTry(RequestFailedException failed) {
        if (failed.problem().equals("locked") || failed.problem().equals("request-over")) {
            request++;
            return true;
        }
        if (LockSession.isEnd(failed) && session != null) {
            session.abandon();
            session = null;
            return true;
        }
        if (failed.exitCode() != ExitCode.NOT_APPLIED && failed.exitCode() != ExitCode.UNKNOWN) {
            throw notRun(ExitCode.LOCK_REFUSED, failed.getMessage());
        }
        if (failed.exitCode() == ExitCode.NOT_APPLIED) {
            return false;
        }
        endpoints.passOver(); // a round has ended, or the member says that it is cut off
        return failed.problem().isEmpty();
    }

    static RequestFailedException notRun(int code, @Nullable String why) {
        return new RequestFailedException(
                code, String.valueOf(why).replace(Endpoints.MAY_HAVE_BEEN_MADE, "") + "; the command was not run");
    }

    /** Gives the lock back, or the place in the queue. Says so if the lock stays. */
    @Override
    public void close() {
        if (session == null) {
            return;
        }
        boolean holds = granted && session.distrust() == null;
        try {
            session.end(holds ? timeout : LAST_WORD);
        } catch (RequestFailedException failed) {
            if (holds) {
                notices.accept("the release of the lock '" + SettingText.shown(name) + "' was not confirmed: "
                        + failed.getMessage() + "; a cluster that works frees it after "
                        + LockSession.TIME.toSeconds() + " s");
            }
        }
    }
}
