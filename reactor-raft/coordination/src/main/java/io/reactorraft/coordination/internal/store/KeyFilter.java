package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys that a range or a watch may show: those with one of the names, and those that begin with one of the prefixes. */
public record KeyFilter(List<ByteString> names, List<ByteString> prefixes) {

    public static final KeyFilter ALL = new KeyFilter(List.of(), List.of(ByteString.EMPTY));
    public static final KeyFilter NONE = new KeyFilter(List.of(), List.of());

    public KeyFilter {
        names = List.copyOf(names);
        prefixes = List.copyOf(prefixes);
    }

    public boolean showsAll() {
        return prefixes.contains(ByteString.EMPTY);
    }

    public boolean shows(ByteString key) {
        return showsAll() || names.contains(key) || prefixes.stream().anyMatch(key::startsWith);
    }

    /** Where the shown keys continue after this hidden key. So a range never has to walk through hidden keys. */
    Optional<ByteString> nextAfter(ByteString hidden) {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        return Stream.concat(names.stream(), prefixes.stream())
                .filter(start -> order.compare(start, hidden) > 0)
                .min(order);
    }
}
