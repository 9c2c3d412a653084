package io.reactorraft.rsocket.internal.network;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of one peer. They come from the group, and also from the peer's own handshake, since this node's list
 * of members may be old. The address that was used last is kept until it fails, and then the next address is tried.
 *
 * <p>Changed on the control loop alone; {@link #contains}, {@link #named} and {@link #current} may be called from any thread.
 */
public final class Addresses {

    private volatile List<String> named = List.of();
    private volatile List<String> all = List.of();
    private volatile int index;

    /** What the group says, from now on. Returns whether that is news; what the peer told before counts no more. */
    public boolean name(List<String> addresses) {
        List<String> now = addresses.stream().distinct().toList();
        if (now.isEmpty() || now.equals(named)) {
            return false;
        }
        String before = current();
        named = now;
        all = named;
        index = Math.max(0, before == null ? 0 : all.indexOf(before));
        return true;
    }

    /** What the peer says; where {@code next}, that is tried next, since the peer is evidently there. */
    public void tell(List<String> addresses, boolean next) {
        if (addresses.isEmpty()) {
            return;
        }
        all = Stream.concat(named.stream(), addresses.stream()).distinct().toList();
        if (next) {
            index = all.indexOf(addresses.get(0));
        }
    }

    /** The one that was used last does not work. */
    public void failed() {
        int count = all.size();
        index = count == 0 ? 0 : (index + 1) % count;
    }

    /** Where the group says. */
    public List<String> named() {
        return named;
    }

    public boolean contains(String address) {
        return all.contains(address);
    }

    /** The one to use; null where nobody said any. */
    public @Nullable String current() {
        List<String> known = all;
        return known.isEmpty() ? null : known.get(Math.min(index, known.size() - 1));
    }
}
