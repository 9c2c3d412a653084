package io.reactorraft.examples.leadership;

import io.reactorraft.Leadership;
import io.reactorraft.Peer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The cluster, as the instance {@code self} sees it.
 *
 * @param noMajority whether the instance has been without a leader for longer than an election takes
 */
record Cluster(String self, long term, @Nullable String leader, boolean noMajority, List<Member> members) {
    static final Duration LONGEST_ELECTION = Duration.ofSeconds(5);

    /** Has no address, since strangers read it. */
    record Member(String id, boolean learner, boolean unreachable) {
        static Member of(Peer peer) {
            Peer.Contact contact = peer.contact();
            return new Member(peer.member().id(), peer.member().learner(), contact != null && !contact.reachable());
        }
    }

    /** Members come and go under one leader, too, so it takes both streams. */
    static Flux<Cluster> changes(String self, Flux<Leadership> leadership, Flux<List<Peer>> peers) {
        Flux<Cluster> now = Flux.combineLatest(
                leadership,
                peers,
                (seen, all) -> new Cluster(
                        self,
                        seen.term(),
                        seen.leaderId(),
                        false,
                        all.stream().map(Member::of).toList()));
        Flux<Boolean> overdue = leadership
                .map(seen -> seen.leaderId() != null)
                .distinctUntilChanged()
                .switchMap(hasLeader ->
                        hasLeader ? Mono.just(false) : Mono.just(true).delayElement(LONGEST_ELECTION))
                .startWith(false);
        return Flux.combineLatest(now, overdue, Cluster::withLeaderOverdue).distinctUntilChanged();
    }

    private Cluster withLeaderOverdue(boolean isOverdue) {
        return new Cluster(self, term, leader, isOverdue && leader == null, members);
    }
}
