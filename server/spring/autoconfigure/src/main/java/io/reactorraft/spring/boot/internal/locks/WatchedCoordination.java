package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.Codec;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.FencedLock;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.internal.table.LocalTables;
import io.reactorraft.coordination.internal.table.TableHost;
import io.reactorraft.coordination.internal.table.TableSource;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import java.util.Set;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** Shows each call to the {@link CoordinationCalls}, as does all that it hands out. Not final, so that Spring can advise the bean. */
public class WatchedCoordination implements Coordination, TableSource {
    private final Coordination coordination;
    private final CoordinationCalls calls;

    protected WatchedCoordination(Coordination coordination, CoordinationCalls calls) {
        this.coordination = coordination;
        this.calls = calls;
    }

    @Override
    public FencedLock lock(String name) {
        return new WatchedLock(coordination.lock(name), calls);
    }

    @Override
    public Election leadership(String name) {
        return new WatchedElection(coordination.leadership(name), calls);
    }

    @Override
    public <V> SharedMap<V> map(String prefix, Codec<V> codec) {
        return new WatchedMap<>(coordination.map(prefix, codec), calls);
    }

    @Override
    public Tables tables(TableSettings settings) {
        return tables(settings, TableHost.NONE);
    }

    @Override
    public LocalTables tables(TableSettings settings, TableHost host) {
        return ((TableSource) coordination).tables(settings, new WatchedTableHost(host, calls));
    }

    @Override
    public Flux<Set<String>> instances() {
        return calls.stream(coordination.instances());
    }

    @Override
    public Flux<JobEvent> schedule(Job job, Function<? super Firing, ? extends Publisher<?>> work) {
        return calls.stream(coordination.schedule(job, work));
    }

    @Override
    public CoordinationAdmin admin() {
        return new WatchedAdmin(coordination.admin(), calls);
    }
}
