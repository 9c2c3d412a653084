package io.reactorraft.internal.bootstrap;

import io.reactorraft.Alarm;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.context.Searches;
import io.reactorraft.internal.context.WarningTurns;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.PeerVerdict;
import io.reactorraft.internal.peers.Refusals;
import io.reactorraft.internal.proposal.KnownRules;
import io.reactorraft.internal.proposal.PeerCalls;
import io.reactorraft.internal.state.Program;
import io.reactorraft.proto.Beginning;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.Transport.NotSentException;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
public final class FirstMembers {
    private static final Logger LOG = LoggerFactory.getLogger(FirstMembers.class);

    private static final WarningTurns WARNINGS = new WarningTurns();
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** The writer keeps its place among the host's bootstraps for at most so many election timeouts. */
    private static final int PLACED_TIMEOUTS = 10;

    private final NodeContext node;
    private final NodeSettings settings;
    private final Scheduler timers;
    private final NodeRecovery start;
    private final WaitingGate gate;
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

    public FirstMembers(NodeContext node, NodeRecovery start, Program program, Consumer<Member> met) {
        this.node = node;
        this.settings = node.settings();
        this.timers = node.threads().timers();
        this.start = start;
        HostShare share = node.share();
        this.searches = share == null ? new Searches() : share.searches();
        this.own = start.waiting();
        this.gate = new WaitingGate(
                start,
                own,
                KnownRules.describe(program).setLeaderPriority(settings.leaderPriority()),
                peer -> {
                    met.accept(PeerVerdict.inGroup(peer, settings.groupId()));
                    noteCaller(peer);
                },
                this::askSoon);
        this.others = own.getFoundersList().stream()
                .map(MemberProtos::toApi)
                .filter(each -> !each.id().equals(settings.id()))
                .toList();
        this.patientRounds = 2 * settings.config().electionTimeout().toMillis() / PAUSE.toMillis();
    }

    /**
     * The reply of another initial member, or the reason why there is none.
     *
     * @param reply null: it says nothing
     * @param refusal of a group that takes this node for a removed member, or for one whose disk was lost; null: none
     * @param trouble why this node cannot go on with it
     */
    private record Answer(
            String name,
            @Nullable ForwardReply reply,
            @Nullable Refusal refusal,
            String trouble) {

        Beginning beginning() {
            return reply == null ? Beginning.getDefaultInstance() : reply.getBeginning();
        }

        /** The member that answers, as it describes itself. */
        Member self() {
            return Objects.requireNonNull(reply).getMembers().getMembers(0);
        }

        boolean waits() {
            return beginning().getWaits();
        }

        boolean hasGroup() {
            return refusal != null || (reply != null && !waits());
        }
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
                !PeerVerdict.shownBy(peer, settings.groupId()).getRole().isEmpty();
        if (hasBegun || (unmet.isEmpty() && isToWrite(awaited()))) {
            askSoon();
        }
    }

    private Mono<Optional<Entry>> round() {
        news = Sinks.empty();
        Flux<Answer> ofSeeds = Flux.fromIterable(settings.seeds()).flatMap(seed -> ask(seedName(seed), "", seed));
        Flux<Answer> ofOthers =
                Flux.fromIterable(others).flatMap(other -> ask(other.id(), other.id(), other.address()));
        return Mono.zip(ofSeeds.collectList(), ofOthers.collectList())
                .flatMap(answers -> decide(answers.getT1(), answers.getT2()));
    }

    /** @param id of the member that is meant; empty: whoever answers */
    private Mono<Answer> ask(String name, String id, String address) {
        return PeerCalls.ping(node, address)
                .timeout(
                        // A host that starts many groups answers late.
                        settings.config()
                                .electionTimeout()
                                .plus(searches.pause(PAUSE))
                                .minus(PAUSE),
                        Mono.error(() -> new NotSentException("no answer")),
                        timers)
                .map(reply -> read(name, id, reply))
                .onErrorResume(error -> Mono.just(failed(name, error)));
    }

    private static Answer read(String name, String id, ForwardReply reply) {
        String answering = reply.getMembers().getMembers(0).getId();
        Beginning beginning = reply.getBeginning();
        if (beginning.getWaits() && beginning.getFoundersCount() == 0) {
            return new Answer(name, null, null, "it asks to be let into a group; if that is gone, restart it");
        }
        return id.isEmpty() || id.equals(answering)
                ? new Answer(name, reply, null, "it has yet to read who its members are")
                : new Answer(name, null, null, "'" + answering + "' answers at its address");
    }

    private static Answer failed(String name, Throwable error) {
        Refusal refusal = error instanceof NotSentException notSent ? notSent.refusal() : null;
        boolean isOfAGroup = refusal != null && Refusals.kind(refusal) != StartRefusedException.Kind.FOREIGN;
        String trouble = refusal == null ? String.valueOf(error.getMessage()) : refusal.reason();
        return new Answer(name, null, isOfAGroup ? refusal : null, trouble);
    }

    /** Empty: not yet. */
    private Mono<Optional<Entry>> decide(List<Answer> ofSeeds, List<Answer> ofOthers) {
        rounds.incrementAndGet();
        for (Answer answer : ofOthers) {
            Entry first = answer.beginning().getFirst();
            if (first.getIndex() == start.firstIndex() && first.getTerm() == Genesis.TERM && isNamedBy(first)) {
                LOG.info("{} takes the group's first entry over from {}", settings.logPrefix(), answer.name());
                return found(first);
            }
        }
        List<Answer> all = Stream.concat(ofOthers.stream(), ofSeeds.stream()).toList();
        for (Answer answer : all) {
            String objection = own.hasState() ? objectionOf(answer) : "";
            if (!objection.isEmpty()) {
                return Mono.error(new StartRefusedException(StartRefusedException.Kind.WIPED, objection));
            }
        }
        if (isCalledByItsGroup || all.stream().anyMatch(this::isToGoOnWith)) {
            return found(null);
        }
        Predicate<Answer> isLost = each -> settings.foundWithout().contains(each.name());
        List<Answer> waiting =
                ofOthers.stream().filter(Answer::waits).filter(isLost.negate()).toList();
        List<String> reasons = new ArrayList<>();
        all.stream()
                .filter(each -> !each.waits() && !isLost.test(each))
                .forEach(each -> reasons.add(each.name() + " (" + each.trouble() + ")"));
        waiting.stream()
                .filter(each -> !difference(each.beginning()).isEmpty())
                .forEach(each -> reasons.add(each.name() + ", " + difference(each.beginning())));
        ofSeeds.stream()
                .filter(each -> each.waits() && !rivalry(each, ofOthers).isEmpty())
                .forEach(each -> reasons.add(each.name() + ", " + rivalry(each, ofOthers)));
        if (reasons.isEmpty()) {
            isWriter = isToWrite(waiting.stream().map(Answer::name));
            return isWriter ? found(first(waiting)) : Mono.empty();
        }
        tellWhoIsMissing(reasons);
        return Mono.empty();
    }

    /** Why the node that waits at an address of {@code join} could bootstrap a second group; empty: it is one of the first members. */
    private String rivalry(Answer seed, List<Answer> ofOthers) {
        Member there = seed.self();
        if (settings.foundWithout().contains(there.getId())) {
            return "";
        }
        String difference = difference(seed.beginning());
        if (!difference.isEmpty()) {
            return difference + " (give all first members the same list)";
        }
        boolean isAnotherNode = Stream.concat(
                        Stream.of(start.self()),
                        ofOthers.stream().filter(Answer::waits).map(Answer::self))
                .anyMatch(each -> each.getId().equals(there.getId())
                        && PeerVerdict.isAnother(each.getDataId(), there.getDataId()));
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

    /** Whether there is a group. A restored directory needs one that knows it. Members of release 0.1 do not say whom they know. */
    private boolean isToGoOnWith(Answer answer) {
        ForwardReply reply = answer.reply();
        return answer.hasGroup()
                && (!own.hasState()
                        || (reply != null
                                && (!reply.hasBeginning() || answer.beginning().getFoundersCount() > 0)));
    }

    /**
     * Why a group has no place for this directory, which was restored from a backup; empty: it has one, or this is no group. The state
     * may be another one than the group's, so only a disk that the group knows goes on with it.
     */
    private String objectionOf(Answer answer) {
        Refusal refusal = answer.refusal();
        if (refusal != null) {
            return refusal.isUnfounded() ? "" : refusal.reason();
        }
        List<Member> members = answer.beginning().getFoundersList();
        boolean isKnown = members.isEmpty()
                || members.stream()
                        .anyMatch(each -> each.getId().equals(settings.id())
                                && !PeerVerdict.isAnother(
                                        each.getDataId(), start.self().getDataId()));
        return answer.waits() || isKnown
                ? ""
                : "the group of " + answer.name()
                        + " was bootstrapped without this directory, which was restored from a"
                        + " backup. Nothing was changed. Keep " + settings.dataDir() + ", add '" + settings.id()
                        + "' to the group (" + Advice.add(start.self()) + "), and start it with an empty one";
    }

    /** How another one differs that waits, too; empty: it was started for the same group. Else two might write a first entry each. */
    private String difference(Beginning other) {
        String theirs = describe(other);
        String ours = describe(own);
        if (!theirs.equals(ours)) {
            return "which was started with the first members " + theirs + " instead of " + ours;
        }
        if (other.getState().equals(own.getState())) {
            return "";
        }
        return other.hasState() && own.hasState()
                ? "which was restored from another backup"
                : "whose directory " + (other.hasState() ? "was restored from a backup" : "is empty")
                        + ", while this one " + (own.hasState() ? "was restored from a backup" : "is empty");
    }

    private static String describe(Beginning of) {
        String without = String.join(", ", new TreeSet<>(of.getWithoutList()));
        String members = of.getFoundersList().stream()
                .map(member -> member.getId() + (member.getLearner() ? " (learner)" : ""))
                .sorted()
                .collect(Collectors.joining(", "));
        return members + (without.isEmpty() ? "" : " without " + without);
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
    private Entry first(List<Answer> answers) {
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
        int stateMachines = Stream.concat(Stream.of(own), answers.stream().map(Answer::beginning))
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
