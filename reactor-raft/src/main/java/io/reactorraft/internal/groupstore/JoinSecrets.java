package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that a joining instance can read the live store. Knowing a member's address is not enough. Without this check,
 * an instance that runs on a copy of the database would find the addresses there, and join the real group.
 *
 * <p>The leader writes a secret into the group's record, and changes the secret every second. A joining instance
 * presents a hash of the secret and its own id, and the leader accepts only hashes of recent secrets.
 *
 * <p><b>Threads.</b> Runs on the control queue. Any thread may call {@link #admits} and {@link #proof}.
 */
final class JoinSecrets {

    /** How long a secret is accepted after this leader has last seen it in the record, or put it into a renewal. */
    static final Duration VALIDITY = Duration.ofSeconds(5);

    private final StoreContext context;

    /** The random key from which all secrets are derived, so that no renewal has to wait for random bytes. */
    private final ByteString key;

    private volatile List<Seen> recent = List.of();
    private ByteString present = ByteString.EMPTY;
    private long madeNanos;
    private long secretCount;

    private record Seen(ByteString secret, long nanos) {}

    /** Draws the random key. The calling thread must be allowed to block. */
    JoinSecrets(StoreContext context) {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        this.context = context;
        this.key = proof("", ByteString.copyFrom(random));
    }

    /**
     * Returns the secret for the next renewal. The secret that is in the record stays valid too, even if another leader
     * wrote it, because a joining instance may just have read it.
     */
    ByteString nextSecret(ByteString recorded) {
        if (present.isEmpty() || context.since(madeNanos).compareTo(LeaseTimes.RENEWAL) >= 0) {
            present = proof(Long.toString(++secretCount), key);
            madeNanos = context.nanoTime();
        }
        List<ByteString> current = List.of(recorded, present);
        recent = Stream.concat(
                        valid().filter(each -> !current.contains(each.secret())),
                        current.stream()
                                .filter(each -> !each.isEmpty())
                                .map(each -> new Seen(each, context.nanoTime())))
                .toList();
        return present;
    }

    private Stream<Seen> valid() {
        return recent.stream().filter(each -> context.since(each.nanos()).compareTo(VALIDITY) < 0);
    }

    boolean admits(String id, ByteString shown) {
        return valid().anyMatch(
                        each -> MessageDigest.isEqual(proof(id, each.secret()).toByteArray(), shown.toByteArray()));
    }

    /** Returns the hash that the instance with this id presents to show that it knows the secret. */
    static ByteString proof(String id, ByteString secret) {
        try {
            return ByteString.copyFrom(MessageDigest.getInstance("SHA-256")
                    .digest(ByteString.copyFromUtf8(id).concat(secret).toByteArray()));
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError("every JDK has SHA-256", impossible);
        }
    }
}
