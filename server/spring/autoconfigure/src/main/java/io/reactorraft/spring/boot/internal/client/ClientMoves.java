package io.reactorraft.spring.boot.internal.client;

import io.reactorraft.Codec;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.placement.LeaderMoves;
import io.reactorraft.spring.boot.internal.runs.OwnThreads;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Mono;

/**
 * Hands the application's leadership to a chosen instance, if the instances are clients of servers. The servers may
 * grant a leadership to any instance that waits for it. So the leader names its successor in a shared map, and all
 * other instances leave the queue.
 */
public record ClientMoves(Coordination coordination, ApplicationLeadership leadership, Instance self)
        implements LeaderMoves {
    private static final String KEY = "heir";

    /** For the others to leave the queue. If one is too slow and gets the leadership, it hands over in its turn. */
    private static final Duration NOTICE = Duration.ofMillis(500);

    private static final Duration ABSENCE = Duration.ofSeconds(2);

    @Override
    public boolean canLead(String instance) {
        return true;
    }

    @Override
    public Mono<Void> handTo(String instance) {
        return map().put(KEY, instance)
                .delayElement(NOTICE)
                .doOnNext(revision -> leadership.standBack())
                .thenMany(leadership.changes())
                .take(ABSENCE)
                .filter(now -> instance.equals(now.leaderId()))
                .next()
                .switchIfEmpty(Mono.error(() -> new TimeoutException("the servers did not grant it within " + ABSENCE)))
                .then();
    }

    @Override
    public Mono<Void> assist() {
        return map().watch()
                .skip(1)
                .mapNotNull(all -> all.get(KEY))
                .distinctUntilChanged()
                .filter(successor -> !successor.value().equals(self.id()))
                .concatMap(successor ->
                        OwnThreads.after(Mono.just(successor)).doOnSuccess(now -> leadership.stepAside(ABSENCE)))
                .then();
    }

    private SharedMap<String> map() {
        return coordination.map(ApplicationLeadership.NAME, Codec.utf8());
    }
}
