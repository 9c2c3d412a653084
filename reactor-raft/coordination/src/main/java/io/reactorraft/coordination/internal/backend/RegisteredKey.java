package io.reactorraft.coordination.internal.backend;

import java.util.function.Consumer;

/**
 * Decides whether a registration puts its key back. It is shown the key's states in order, from the first put in one session on. Java
 * programs and the command line share it. One thread at a time shows it states, and any thread may ask {@link #isDue}.
 */
public final class RegisteredKey {
    private static final String LEFT = ", and is not registered again while its session lasts";

    private final long session;
    private final boolean undoesDeletes;
    private final Consumer<String> warnings;
    private KeyState last;
    private volatile boolean isDue;
    private boolean isGivenUp;

    /** @param warnings gets sentences that lack their subject, which is the key */
    public RegisteredKey(long session, boolean undoesDeletes, Consumer<String> warnings) {
        this.session = session;
        this.undoesDeletes = undoesDeletes;
        this.warnings = warnings;
        this.last = KeyState.present(session);
    }

    /** Whether the key is to be put now, on condition that it is absent. That condition keeps two registrations from fighting. */
    public boolean isDue() {
        return isDue;
    }

    public void see(KeyState now) {
        if (isGivenUp) {
            return;
        }
        KeyState before = last;
        last = now;
        if (now.kind() == KeyState.Kind.PRESENT) {
            isDue = false;
            if (before.session() == session && now.session() != session && now.session() >= 0) {
                warnings.accept(
                        "was overwritten by " + (now.session() == 0 ? "a put without a session" : "another session"));
            }
        } else if (before.kind() == KeyState.Kind.PRESENT) {
            removed(now.kind(), before.session());
        }
    }

    private void removed(KeyState.Kind how, long owner) {
        if (how == KeyState.Kind.ENDED && owner == session) {
            return; // the next session puts the key
        }
        // A cancelled registration deletes its key with an ordinary request. So the owner of the value decides.
        boolean hasOtherEnded = how == KeyState.Kind.ENDED || (owner > 0 && owner != session);
        isDue = hasOtherEnded || undoesDeletes;
        isGivenUp = !isDue;
        String what = switch (how) {
            case ENDED ->
                owner > 0
                        ? "has ended with another session"
                        : owner == 0 ? "has expired" : "has expired or has ended with a session";
            case DELETED -> hasOtherEnded ? "was deleted while another session had it" : "was deleted";
            default -> "was removed while its changes could not be followed";
        };
        warnings.accept(what + (isDue ? ", and is being put back" : LEFT));
    }
}
