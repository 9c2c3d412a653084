package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tells those who can read the store from those who know an address, or have an old copy of the store. The record has a secret that
 * changes each second, and a newcomer shows a hash of the secret and its own id.
 *
 * <p><b>Threads.</b> The control queue; {@link #admits} and {@link #proof} on any thread.
 */
final class Secrets {

    /** How long a secret counts after this instance has last seen it in the record. */
    static final Duration LIFE = Duration.ofSeconds(5);

    private final StoreContext context;
    private final ByteString key;
    private volatile List<Seen> recent = List.of();
    private ByteString present = ByteString.EMPTY;
    private long madeNanos;
    private long made;

    private record Seen(ByteString secret, long nanos) {}

    /** On a thread that may block. */
    Secrets(StoreContext context) {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        this.context = context;
        this.key = proof("", ByteString.copyFrom(random));
    }

    /** The secret for a renewal that replaces this one. */
    ByteString after(ByteString recorded) {
        if (present.isEmpty() || context.since(madeNanos).compareTo(LeaseTimes.RENEWAL) >= 0) {
            present = proof(Long.toString(++made), key);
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
        return recent.stream().filter(each -> context.since(each.nanos()).compareTo(LIFE) < 0);
    }

    boolean admits(String id, ByteString shown) {
        return valid().anyMatch(
                        each -> MessageDigest.isEqual(proof(id, each.secret()).toByteArray(), shown.toByteArray()));
    }

    static ByteString proof(String id, ByteString secret) {
        try {
            return ByteString.copyFrom(MessageDigest.getInstance("SHA-256")
                    .digest(ByteString.copyFromUtf8(id).concat(secret).toByteArray()));
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError("every JDK has SHA-256", impossible);
        }
    }
}
