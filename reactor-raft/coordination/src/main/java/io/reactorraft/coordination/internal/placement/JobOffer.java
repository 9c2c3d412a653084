package io.reactorraft.coordination.internal.placement;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The jobs that one instance can run at present. Released members read and write the same text. Immutable. */
record JobOffer(Map<String, Set<Item>> byLeadership) {
    static final JobOffer NONE = new JobOffer(Map.of());

    /** One job, with the name of its leadership. The empty name means the leadership of the group. */
    record Item(String leadership, String id) {}

    static JobOffer of(Stream<Item> items) {
        return new JobOffer(items.collect(Collectors.groupingBy(Item::leadership, Collectors.toSet())));
    }

    Stream<Item> items() {
        return byLeadership.values().stream().flatMap(Set::stream);
    }

    Set<Item> under(String leadership) {
        return byLeadership.getOrDefault(leadership, Set.of());
    }

    /** Returns whether this offer has all jobs that the other offer has under the leadership. */
    boolean covers(JobOffer other, String leadership) {
        return under(leadership).containsAll(other.under(leadership));
    }

    /** Returns one line {@code leadership=id} for each job. Both parts are URL-encoded. */
    String encode() {
        return items().map(item -> URLEncoder.encode(item.leadership, UTF_8) + "=" + URLEncoder.encode(item.id, UTF_8))
                .sorted()
                .collect(Collectors.joining("\n"));
    }

    /** Parses an offer. Ignores lines of another form, which a later release may add. */
    static JobOffer decode(String text) {
        return of(text.lines().flatMap(JobOffer::item));
    }

    private static Stream<Item> item(String line) {
        String[] parts = line.split("=", -1);
        try {
            return parts.length == 2
                    ? Stream.of(new Item(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8)))
                    : Stream.empty();
        } catch (IllegalArgumentException otherForm) {
            return Stream.empty();
        }
    }
}
