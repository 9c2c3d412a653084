package io.reactorraft.internal.discovery.node;

import io.reactorraft.Member;
import io.reactorraft.Membership;
import io.reactorraft.Peer;
import io.reactorraft.RaftException;
import io.reactorraft.internal.node.LocalNode;
import java.util.Collection;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The {@link Membership} API of a {@link SelfManagedNode}. It shows the members of the node's current group, and no
 * members during a search. It refuses every change, because the leader of a self-managed group adds, promotes and
 * removes members by itself as instances start and stop.
 *
 * <p><b>Threads.</b> Any.
 */
final class ManagedMembership<C, R> implements Membership {

    private final Memberships<C, R> memberships;

    ManagedMembership(Memberships<C, R> memberships) {
        this.memberships = memberships;
    }

    @Override
    public List<Member> members() {
        LocalNode<C, R> member = memberships.current().member();
        return member == null ? List.of() : member.membership().members();
    }

    @Override
    public Flux<List<Peer>> peers() {
        Flux<List<Peer>> nobody = Flux.just(List.of());
        return memberships
                .ofEachMember(member -> member.membership().peers().concatWith(nobody), nobody)
                .distinctUntilChanged();
    }

    @Override
    public String dataId(String id) {
        LocalNode<C, R> member = memberships.current().member();
        return member == null ? "" : member.membership().dataId(id);
    }

    @Override
    public String historyId() {
        LocalNode<C, R> member = memberships.current().member();
        return member == null ? "" : member.membership().historyId();
    }

    @Override
    public Mono<List<Member>> add(Member member) {
        return refusal();
    }

    @Override
    public Mono<List<Member>> promote(String id) {
        return refusal();
    }

    @Override
    public Mono<List<Member>> remove(String id) {
        return refusal();
    }

    @Override
    public Mono<List<Member>> remove(String id, String dataId) {
        return refusal();
    }

    @Override
    public Mono<List<Member>> replace(String id) {
        return refusal();
    }

    @Override
    public Mono<List<Member>> replace(String id, String dataId) {
        return refusal();
    }

    @Override
    public Mono<List<Member>> reconcile(Collection<Member> target) {
        return refusal();
    }

    private static Mono<List<Member>> refusal() {
        return Mono.error(() -> RaftException.Rejected.notAppended(
                "this group manages its members by itself: start or stop instances instead"));
    }
}
