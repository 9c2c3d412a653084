package io.reactorraft.sql;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/** Finds out whether a database keeps what it confirms. Many products speak the protocol of PostgreSQL or MySQL, and are something else. */
final class Fitness {
    /** These lack the shared row locks, the enforced keys or the settings on which a write relies. */
    private static final Pattern OTHER_PRODUCT = Pattern.compile("CockroachDB|Redshift|TiDB");

    /** Unlike a query, this statement does not fail on a server that lacks the variables. */
    private static final String CLUSTER_VARIABLES = "SHOW VARIABLES WHERE Variable_name IN"
            + " ('wsrep_on', 'wsrep_provider', 'group_replication_single_primary_mode')";

    private Fitness() {}

    /** Runs the statements of a check. Fails with an {@link UnsupportedDatabaseException} if the server is a product that cannot work. */
    static <T> Mono<T> ifSupported(Link link, Mono<T> check) {
        if (link.dialect() == Dialect.H2) {
            return check;
        }
        return link.query("SELECT version()", List.of(String.class)).flatMap(rows -> {
            String version = rows.getFirst().get(0, String.class).orElse("");
            Matcher other = OTHER_PRODUCT.matcher(version);
            return other.find()
                    ? Mono.error(new UnsupportedDatabaseException(other.group()))
                    : check.onErrorMap(
                            error -> link.faultOf(error) == Fault.NOT_UNDERSTOOD,
                            error -> new UnsupportedDatabaseException(
                                    version + ", which answers: " + error.getMessage()));
        });
    }

    /** Emits why confirmed writes could be lost, with the setting to change, or completes empty. */
    static Mono<String> whyNotDurable(Link link) {
        Mono<String> inACrash = link.query(link.dialect().lossQuery(), List.of(String.class))
                .flatMap(rows -> Mono.justOrEmpty(rows.getFirst().get(0, String.class)))
                .map(why -> "A crash of the database could lose acknowledged writes, because " + why);
        return ifSupported(
                link, link.dialect() == Dialect.MYSQL ? severalPrimaries(link).switchIfEmpty(inACrash) : inACrash);
    }

    private static Mono<String> severalPrimaries(Link link) {
        return link.query(CLUSTER_VARIABLES, List.of(String.class, String.class))
                .map(rows -> rows.stream()
                        .collect(Collectors.toMap(
                                row -> row.get(0, String.class).orElseThrow(),
                                row -> row.get(1, String.class).orElse(""))))
                .flatMap(variables -> Mono.justOrEmpty(whyUnfit(variables)));
    }

    /** Says why a MySQL cluster with these variables is unfit. Empty for a single primary. */
    static Optional<String> whyUnfit(Map<String, String> variables) {
        String stale =
                ", whose servers may answer before they have each other's writes, so acknowledged writes could be lost. ";
        if ("ON".equals(variables.get("wsrep_on")) && !"none".equals(variables.get("wsrep_provider"))) {
            return Optional.of("The database is a Galera cluster" + stale + "Use a database with one primary server");
        }
        return "OFF".equals(variables.get("group_replication_single_primary_mode"))
                ? Optional.of("The database uses Group Replication with several primaries" + stale
                        + "Set group_replication_single_primary_mode=ON")
                : Optional.empty();
    }
}
