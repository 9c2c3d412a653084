package io.reactorraft.internal.bootstrap;

import io.reactorraft.Alarm;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.context.Searches;
import io.reactorraft.internal.context.WarningTurns;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.internal.request.PeerCalls;
import io.reactorraft.internal.rollout.MemberVersions;
import io.reactorraft.internal.state.Program;
import io.reactorraft.proto.Beginning;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.Transport.NotSentException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Finds or bootstraps the group of one of the initial members. Its directory is empty, or was restored from a backup
 * and never used. It asks all others, again and again:
 *
 * <ul>
 *   <li>One belongs to a group, or a group calls this node: this node asks to be let in, as any newcomer does. If it was restored, it
 *       goes on as the member that the group knows, or ends if the group does not know its disk.
 *   <li>One holds the first entry of a group, which names this very disk: this node takes the entry over.
 *   <li>All wait as this node does, for the same members and with the same state: the one with the lowest id writes the first entry.
 * </ul>
 *
 * <p>A pause between two rounds of questions ends early when the answers may have changed: the writer has met all others, or a peer
 * has the first entry.
 *
 * <p>Nobody votes without the first entry. So emptied disks never pass for a new group while a member that has the data can be
 * asked, and a leader needs a majority that holds the entry.
 */
public final class InitialBootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(InitialBootstrap.class);

    private static final WarningTurns WARNINGS = new WarningTurns();
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** The writer keeps its place among the host's bootstraps for at most so many election timeouts. */
    private static final int PLACED_TIMEOUTS = 10;

    private final NodeContext node;
    private final NodeSettings settings;
    private final Scheduler timers;
    private final NodeRecovery start;
    private final BootstrapReceiver gate;
    private final Searches searches;
    private final Beginning own;
    private final List<io.reactorraft.Member> others;
    private final long patientRounds;
    private final Set<String> unmet = ConcurrentHashMap.newKeySet();
    private volatile Sinks.Empty<Void> news = Sinks.empty(); // since the latest round began
    private final Disposable.Swap place = Disposables.swap();
    private volatile boolean isWriter;
    private volatile boolean isCalledByItsGroup;
    private final AtomicLong rounds = new AtomicLong();
    private volatile long roundOfNews = Integer.MIN_VALUE;
    private String warned = "";
    private volatile List<Alarm> alarms = List.of();

    public InitialBootstrap(NodeContext node, NodeRecovery start, Program program, Consumer<Member> met) {
        this.node = node;
        this.settings = node.settings();
        this.timers = node.threads().timers();
        this.start = start;
        HostShare share = node.share();
        this.searches = share == null ? new Searches() : share.searches();
        this.own = start.waiting();
        this.gate = new BootstrapReceiver(
                start,
                own,
                MemberVersions.describe(program).setLeaderPriority(settings.leaderPriority()),
                peer -> {
                    met.accept(HandshakeRules.inGroup(peer, settings.groupId()));
                    noteCaller(peer);
                },
                this::askSoon);
        this.others = own.getFoundersList().stream()
                .map(MemberProtos::toApi)
                .filter(each -> !each.id().equals(settings.id()))
                .toList();
        this.patientRounds = 2 * settings.config().electionTimeout().toMillis() / PAUSE.toMillis();
    }

    /** Whether there is nobody to ask. */
    public boolean isAlone() {
        return others.isEmpty() && settings.seeds().isEmpty();
    }

    /**
     * Emits the first entry of the group, which is to be written, or an empty Optional if there is a group already.
     *
     * @param joined gets the receiver that stands for this node, until the caller disposes of it
     */
    public Mono<Optional<Entry>> find(Disposable.Swap joined) {
        Mono<Optional<Entry>> asking =
                Mono.defer(this::roundInTurn).repeatWhenEmpty(again -> again.concatMap(round -> pause()));
        return Mono.using(
                () -> callAll(joined),
                search -> searches.areMany() && !others.isEmpty() ? pause().then(asking) : asking,
                Disposable::dispose);
    }

    /** The connections that are made now are those that the group will use. */
    private Disposable callAll(Disposable.Swap joined) {
        awaited().forEach(unmet::add);
        Transport transport = node.services().transport();
        joined.update(transport.join(settings.groupId(), gate));
        transport.peers(settings.groupId(), own.getFoundersList());
        return searches.begin();
    }

    private Stream<String> awaited() {
        return others.stream()
                .map(io.reactorraft.Member::id)
                .filter(id -> !settings.foundWithout().contains(id));
    }

    /**
     * The node that would write the first entry waits for a place before it asks, so that the answers are fresh when it writes.
     * A group that needs no election takes no place, and neither does one that still waits for a member.
     */
    private Mono<Optional<Entry>> roundInTurn() {
        if (others.isEmpty() || !unmet.isEmpty() || !searches.areMany() || !isToWrite(awaited())) {
            return round();
        }
        Sinks.Empty<Void> granted = Sinks.empty();
        place.update(searches.awaitPlace(granted::tryEmitEmpty));
        return granted.asMono()
                .then(Mono.delay(Duration.ZERO, timers))
                .then(Mono.defer(this::round))
                .doOnTerminate(() -> {
                    if (!isWriter) {
                        place.update(Disposables.disposed());
                    }
                });
    }

    /** Gives the place among the host's bootstraps to the next group, once this one has a leader or has taken too long. */
    public Mono<Void> leavePlaceAfter(Mono<Void> elected) {
        Duration limit = settings.config().electionTimeout().multipliedBy(PLACED_TIMEOUTS);
        return (isWriter ? elected.timeout(limit, Mono.empty(), timers) : Mono.<Void>empty())
                .doFinally(end -> leavePlace());
    }

    /** Gives that place up at once. */
    public void leavePlace() {
        place.dispose();
    }

    private Mono<Long> pause() {
        return Mono.firstWithSignal(
                news.asMono().then(Mono.delay(Duration.ZERO, timers)),
                Mono.delay(searches.pause(PAUSE, rounds.get() - roundOfNews), timers));
    }

    private void askSoon() {
        roundOfNews = rounds.get();
        news.tryEmitEmpty();
    }

    /** Once it has read its members, the writer of the first entry has the others ask for it. If that fails, they ask after their pause. */
    public Mono<Void> tellOthers() {
        ForwardRequest ping = ForwardRequest.newBuilder()
                .setPing(true)
                .setHasBootstrapped(true)
                .build();
        return Flux.fromIterable(isWriter ? others : List.of())
                .flatMap(other ->
                        PeerCalls.ask(node, other.address(), ping.toBuilder()).onErrorComplete())
                .then();
    }

    /** Whom this node waits for, once it has taken long; empty: nobody. Any thread. */
    public List<Alarm> alarms() {
        return alarms;
    }

    /** The group has this node as a member, and goes on. All that were on the list may have left it since. */
    private void noteCaller(Member peer) {
        for (Standing shown : peer.getStandingsList()) {
            boolean isItsGroup = shown.getGroupId().equals(settings.groupId())
                    && shown.getMembersList().contains(settings.id())
                    && shown.getHeldIndex() > start.firstIndex(); // so there was a leader: enough hold the first entry
            isCalledByItsGroup |= isItsGroup;
        }
        unmet.remove(peer.getId()); // Questions pass only after the handshakes of both directions, so each one is news.
        boolean hasBegun =
                !HandshakeRules.shownBy(peer, settings.groupId()).getRole().isEmpty();
        if (hasBegun || (unmet.isEmpty() && isToWrite(awaited()))) {
            askSoon();
        }
    }

    private Mono<Optional<Entry>> round() {
        news = Sinks.empty();
        Flux<InitialMembersCheck> ofSeeds =
                Flux.fromIterable(settings.seeds()).flatMap(seed -> ask(seedName(seed), "", seed));
        Flux<InitialMembersCheck> ofOthers =
                Flux.fromIterable(others).flatMap(other -> ask(other.id(), other.id(), other.address()));
        return Mono.zip(ofSeeds.collectList(), ofOthers.collectList())
                .flatMap(answers -> decide(answers.getT1(), answers.getT2()));
    }

    /** @param id of the member that is meant; empty: whoever answers */
    private Mono<InitialMembersCheck> ask(String name, String id, String address) {
        return PeerCalls.within(
                        PeerCalls.ping(node, address),
                        // A host that starts many groups answers late.
                        settings.config()
                                .electionTimeout()
                                .plus(searches.pause(PAUSE))
                                .minus(PAUSE),
                        Mono.error(() -> new NotSentException("no answer")),
                        timers)
                .map(reply -> InitialMembersCheck.read(name, id, reply))
                .onErrorResume(error -> Mono.just(InitialMembersCheck.failed(name, error)));
    }

    /** Empty: not yet. */
    private Mono<Optional<Entry>> decide(List<InitialMembersCheck> ofSeeds, List<InitialMembersCheck> ofOthers) {
        rounds.incrementAndGet();
        for (InitialMembersCheck answer : ofOthers) {
            Entry first = answer.beginning().getFirst();
            if (first.getIndex() == start.firstIndex() && first.getTerm() == Genesis.TERM && isNamedBy(first)) {
                LOG.info("{} takes the group's first entry over from {}", settings.logPrefix(), answer.name());
                return found(first);
            }
        }
        List<InitialMembersCheck> all =
                Stream.concat(ofOthers.stream(), ofSeeds.stream()).toList();
        for (InitialMembersCheck answer : all) {
            String objection = own.hasState() ? answer.objectionToRestored(settings, start.self(), own) : "";
            if (!objection.isEmpty()) {
                return Mono.error(new StartRefusedException(StartRefusedException.Kind.WIPED, objection));
            }
        }
        if ((isCalledByItsGroup && !own.hasState()) || all.stream().anyMatch(each -> each.hasGroupFor(own))) {
            return found(null);
        }
        Predicate<InitialMembersCheck> isLost = each -> settings.foundWithout().contains(each.name());
        List<InitialMembersCheck> waiting = ofOthers.stream()
                .filter(InitialMembersCheck::waits)
                .filter(isLost.negate())
                .toList();
        List<String> reasons = new ArrayList<>();
        all.stream()
                .filter(each -> !each.waits() && !isLost.test(each))
                .forEach(each -> reasons.add(each.name() + " (" + each.trouble() + ")"));
        waiting.stream()
                .filter(each -> !each.differenceFrom(own).isEmpty())
                .forEach(each -> reasons.add(each.name() + ", " + each.differenceFrom(own)));
        ofSeeds.stream()
                .filter(each -> each.waits() && !rivalry(each, ofOthers).isEmpty())
                .forEach(each -> reasons.add(each.name() + ", " + rivalry(each, ofOthers)));
        if (reasons.isEmpty()) {
            isWriter = isToWrite(waiting.stream().map(InitialMembersCheck::name));
            return isWriter ? found(first(waiting)) : Mono.empty();
        }
        tellWhoIsMissing(reasons);
        return Mono.empty();
    }

    /** Why the node that waits at an address of {@code join} could bootstrap a second group; empty: it is one of the first members. */
    private String rivalry(InitialMembersCheck seed, List<InitialMembersCheck> ofOthers) {
        Member there = seed.self();
        if (settings.foundWithout().contains(there.getId())) {
            return "";
        }
        String difference = seed.differenceFrom(own);
        if (!difference.isEmpty()) {
            return difference + " (give all first members the same list)";
        }
        boolean isAnotherNode = Stream.concat(
                        Stream.of(start.self()),
                        ofOthers.stream().filter(InitialMembersCheck::waits).map(InitialMembersCheck::self))
                .anyMatch(each -> each.getId().equals(there.getId())
                        && HandshakeRules.isAnother(each.getDataId(), there.getDataId()));
        if (isAnotherNode) {
            return "which is a second node with the id '" + there.getId() + "' (give each node its own id)";
        }
        // A load balancer may hand each instance its own call.
        boolean mayStandForOthers =
                others.isEmpty() && !seed.name().equals(seedName(settings.self().address()));
        return mayStandForOthers
                ? "where this node itself answers: other nodes behind that address would bootstrap groups of their own"
                        + " (list all first members, or start one node without join)"
                : "";
    }

    private static String seedName(String address) {
        return "whoever is at " + address;
    }

    private Mono<Optional<Entry>> found(@Nullable Entry first) {
        alarms = List.of();
        gate.found();
        return Mono.just(Optional.ofNullable(first));
    }

    private boolean isNamedBy(Entry first) {
        Member named = Roster.EMPTY.after(first).members().get(settings.id());
        return named != null && named.getDataId().equals(start.self().getDataId());
    }

    /** The lowest id, and nobody whom the others have given up. */
    private boolean isToWrite(Stream<String> waiting) {
        return !settings.foundWithout().contains(settings.id())
                && waiting.allMatch(id -> settings.id().compareTo(id) < 0);
    }

    /** Each member is where it says itself; the lists may differ in that. */
    private Entry first(List<InitialMembersCheck> answers) {
        Map<String, Member> said = new HashMap<>(Map.of(settings.id(), start.self()));
        answers.forEach(each -> said.put(each.name(), each.self()));
        List<Member> members = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        for (Member each : own.getFoundersList()) {
            Member there = said.get(each.getId());
            if (there == null) {
                lost.add(each.getId());
            } else {
                members.add(there.toBuilder().setLearner(each.getLearner()).build());
            }
        }
        int stateMachines = Stream.concat(Stream.of(own), answers.stream().map(InitialMembersCheck::beginning))
                .mapToInt(Beginning::getStateMachine)
                .min()
                .orElse(0);
        LOG.info("{} bootstraps the group, with {}", settings.logPrefix(), new TreeSet<>(said.keySet()));
        return Genesis.entry(members, start.firstIndex(), own.hasState() ? lost : List.of(), stateMachines);
    }

    private void tellWhoIsMissing(List<String> reasons) {
        if (searches.isEarly(rounds.get(), rounds.get() - roundOfNews, patientRounds)) {
            return;
        }
        String message = "has found no group yet, and none is founded before all first members have answered."
                + " It waits for " + String.join("; ", reasons);
        List<Alarm> now = List.of(new Alarm(Alarm.Kind.NOT_FOUNDED, message));
        if (!message.equals(warned) && WARNINGS.take(settings, node.nanoTime())) {
            warned = message;
            LOG.warn("{} {}", settings.logPrefix(), message);
        }
        alarms = now;
    }
}
