package io.reactorraft.spring.boot.internal.leader;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The scheduled methods that one instance can run at present. Instances may have different jobs, as during a rollout.
 * So each instance publishes its offer as text in a shared map, and {@code JobPlacement} moves a leadership to an
 * instance that can run the jobs. Immutable.
 */
public record JobOffer(Set<Item> items) {
    public static final JobOffer NONE = new JobOffer(Set.of());

    /** One job, with the name of its leadership. The empty name means the leadership of the group. */
    public record Item(String leadership, String id) {}

    /** Returns the ids of the jobs, by the name of their leadership. */
    public Map<String, Set<String>> byLeadership() {
        return items.stream()
                .collect(Collectors.groupingBy(Item::leadership, Collectors.mapping(Item::id, Collectors.toSet())));
    }

    /** Returns one line {@code leadership=id} for each job. Both parts are URL-encoded. */
    public String encode() {
        return items.stream()
                .map(item -> URLEncoder.encode(item.leadership, UTF_8) + "=" + URLEncoder.encode(item.id, UTF_8))
                .sorted()
                .collect(Collectors.joining("\n"));
    }

    /** Parses an offer. Ignores lines of another form, which a later release may add. */
    public static JobOffer decode(String text) {
        return new JobOffer(text.lines().flatMap(JobOffer::item).collect(Collectors.toUnmodifiableSet()));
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
