package io.reactorraft.rsocket.internal.network;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of one peer. They come from the group, and also from the peer's own handshake, since this node's list of members may be
 * outdated. The address that was used last is kept until it fails, and then the next address is tried.
 *
 * <p>Only the transport's control loop (a single thread) changes the addresses. {@link #contains}, {@link #named} and {@link #current} may
 * be called from any thread.
 */
public final class Addresses {

    private volatile List<String> named = List.of();
    private volatile List<String> all = List.of();
    private volatile int index;

    /** Sets the addresses from the member list, and returns whether they changed. A change discards those that the peer announced. */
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

    /** Replaces the peer's announced addresses, unless the list is empty. If {@code next} is true, the first of them is dialled next. */
    public void tell(List<String> addresses, boolean next) {
        if (addresses.isEmpty()) {
            return;
        }
        all = Stream.concat(named.stream(), addresses.stream()).distinct().toList();
        if (next) {
            index = all.indexOf(addresses.get(0));
        }
    }

    /** Moves on to the next address after a failed attempt. */
    public void failed() {
        int count = all.size();
        index = count == 0 ? 0 : (index + 1) % count;
    }

    public List<String> named() {
        return named;
    }

    public boolean contains(String address) {
        return all.contains(address);
    }

    /** Returns the address to dial, or null if none is known. */
    public @Nullable String current() {
        List<String> known = all;
        return known.isEmpty() ? null : known.get(Math.min(index, known.size() - 1));
    }
}
