package io.reactorraft.server.cli.lock;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.backend.RegisteredKey;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.cli.remote.UuidV7;
import io.reactorraft.server.text.SettingText;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A key that ends with this process. It excludes nobody, so the loss of its session ends no job: a thread puts the key again in a new
 * session. Within a session, a {@link RegistrationWatch} looks after the key. Blocks: for the main thread.
 */
final class HttpRegistration implements AutoCloseable {

    private static final Duration REST = Duration.ofSeconds(1);

    private final Endpoints endpoints;
    private final Duration timeout;
    private final String key;
    private final ByteString value;
    private final boolean undoesDeletes;
    private final Consumer<String> notices;
    private final Thread keeper = new Thread(this::keep, "raft-registration");

    /** Set before the key is put, so that {@link #close} also removes a key whose put had no answer. */
    private volatile @Nullable LockSession session;

    private long putRevision; // of the first put in that session
    private boolean begun;

    HttpRegistration(ClientOptions options, String key, String value, boolean undoesDeletes, Consumer<String> notices) {
        this.endpoints = new Endpoints(options);
        this.timeout = options.timeout;
        this.key = key;
        this.value = ByteString.copyFromUtf8(value);
        this.undoesDeletes = undoesDeletes;
        this.notices = notices;
    }

    /** The key, as messages name it. */
    String shown() {
        return "the key '" + SettingText.shown(key) + "'";
    }

    /** Puts the key, and keeps it from now on. An interrupt ends the wait. */
    void begin() {
        try {
            put();
        } catch (RequestFailedException failed) {
            boolean refused = failed.exitCode() == ExitCode.REFUSED && !LockSession.isEnd(failed);
            throw HttpLockRequest.notRun(refused ? ExitCode.LOCK_REFUSED : ExitCode.NOT_APPLIED, failed.getMessage());
        }
        begun = true;
        keeper.setDaemon(true);
        keeper.start();
    }

    private void put() {
        LockSession current = session;
        if (current == null || current.hasEnded()) {
            current = LockSession.open(endpoints);
            session = current;
        }
        putRevision = put(endpoints, current, Map.of());
    }

    private long put(Endpoints members, LockSession current, Map<String, String> condition) {
        String path = KeyPath.of(key) + "?session=" + current.id();
        Map<String, String> headers = new HashMap<>(condition);
        headers.put("Idempotency-Key", UuidV7.orNext(null));
        byte[] answer = members.send(new Endpoints.Request("PUT", path, headers, value, true))
                .body();
        return LockSession.number(answer, "revision", "the endpoint");
    }

    private void watchUntilEnd(LockSession current) throws InterruptedException {
        Endpoints members = endpoints.copy();
        Consumer<String> warnings = what -> notices.accept(shown() + " " + what);
        RegistrationWatch watch = new RegistrationWatch(
                members,
                key,
                new RegisteredKey(current.id(), undoesDeletes, warnings),
                () -> put(members, current, Map.of("If-None-Match", "*")),
                warnings);
        watch.startAfter(putRevision);
        try {
            current.awaitEnd();
        } finally {
            watch.stop();
        }
    }

    private void keep() {
        try {
            while (true) {
                watchUntilEnd(Objects.requireNonNull(session));
                putAgain();
                notices.accept(shown() + " had ended with its session, and is registered again");
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Goes on after a refusal, too: a full store gets room again, and nobody else would register the key. */
    private void putAgain() throws InterruptedException {
        boolean told = false;
        while (true) {
            try {
                put();
                return;
            } catch (RequestFailedException failed) {
                Thread.sleep(REST.toMillis());
                if (!told) {
                    notices.accept(shown() + " has ended with its session; goes on trying to register it: "
                            + failed.getMessage());
                    told = true;
                }
            }
        }
    }

    /** Ends the session. That deletes the key, unless somebody else has put it since. */
    @Override
    public void close() {
        keeper.interrupt();
        try {
            keeper.join(REST.toMillis()); // it may be writing to a pipe that is full
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        LockSession last = session;
        if (last == null) {
            return;
        }
        try {
            last.end(begun && last.distrust() == null ? timeout : HttpLockRequest.LAST_WORD);
        } catch (RequestFailedException failed) {
            if (begun && !LockSession.isEnd(failed)) {
                notices.accept("the removal of " + shown() + " was not confirmed: " + failed.getMessage()
                        + "; a cluster that works removes it after " + LockSession.TIME.toSeconds() + " s");
            }
        }
    }
}
