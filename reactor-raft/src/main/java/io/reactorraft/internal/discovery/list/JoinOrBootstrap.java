package io.reactorraft.internal.discovery.list;

import io.reactorraft.DiscoveryStatus;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.Decision;
import io.reactorraft.internal.discovery.DiscoveryRequests;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceList;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.SearchNote;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Searches for a group by the list of instances. Each round looks the list up and asks every address. The instance then
 * joins the youngest group if that group has a leader, or bootstraps a group if {@link BootstrapRule} allows it.
 * Otherwise it tells the operator what it waits for, and tries again.
 *
 * <p>Each round also informs {@code RolloutReadiness} and {@code OnlyGroupTimer}. {@link ListSource} makes one search for
 * each membership, and {@link RivalGroupWatch} takes over once the member runs.
 *
 * <p><b>Threads.</b> The control queue.
 */
public final class JoinOrBootstrap {

    /** The pause between two rounds. */
    public static final Duration PAUSE = Duration.ofSeconds(1);

    /** The number of calling members that are remembered. One member is enough to join its group. */
    private static final int MAX_CALLERS = 3;

    private final Instance instance;
    private final InstanceState instanceState;
    private final String id;
    private final BootstrapRule rule;
    private final Supplier<SearchNote> own;

    /** The addresses of members that have asked this instance. The next round asks them in return. */
    private final Set<String> callers = new TreeSet<>();

    private boolean hasDecided;

    /** Starts nothing yet. {@code own} supplies the note that describes this instance at the moment of the call. */
    JoinOrBootstrap(
            Instance instance, InstanceState instanceState, String id, BootstrapRule rule, Supplier<SearchNote> own) {
        this.instance = instance;
        this.instanceState = instanceState;
        this.id = id;
        this.rule = rule;
        this.own = own;
    }

    /**
     * Returns whether the search has decided. This becomes true in the deciding task, so no later answer says "I
     * search".
     */
    boolean hasDecided() {
        return hasDecided;
    }

    Mono<Decision> run(DiscoveryRequests questions) {
        return instance.untilEmitted(Mono.defer(() -> round(questions)), PAUSE);
    }

    private Mono<Decision> round(DiscoveryRequests questions) {
        InstanceList listing = instanceState.listing();
        rule.beginRound(own.get(), instance.nanoTime());
        return listing.lookUp()
                .doOnTerminate(() -> instanceState.reports().lookedUp(id))
                .flatMap(list -> ask(questions, listing.others(list), listing.namesThisInstance(list))
                        .mapNotNull(answers -> decide(listing.namesThisInstance(list), answers)));
    }

    /**
     * Asks the listed addresses, and also the members that have called, because an old list may lack every member. The
     * answer of an unlisted address counts only if it names a group.
     */
    private Mono<List<Answer>> ask(DiscoveryRequests questions, List<String> listed, boolean isListed) {
        List<String> all =
                Stream.concat(listed.stream(), callers.stream()).distinct().toList();
        callers.clear();
        return questions
                .ask(all, question(isListed))
                .map(answers -> answers.stream()
                        .filter(each -> each.group() != null || listed.contains(each.address()))
                        .toList());
    }

    /** An unlisted instance cannot bootstrap in this round. So it does not claim to search, which would make worse instances wait. */
    private SearchNote question(boolean isListed) {
        SearchNote self = own.get();
        return isListed || self.getPhase() != SearchNote.Phase.SEARCHES
                ? self
                : self.toBuilder().setPhase(SearchNote.Phase.NOT_YET).build();
    }

    /** Records another instance's question, which may reveal a group that the list does not show. */
    void askedBy(SearchNote asker) {
        if (asker.getHasLeader()) {
            instanceState.readiness().calledByGroup();
        }
        if (asker.getPhase() == SearchNote.Phase.MEMBER && callers.size() < MAX_CALLERS) {
            callers.add(asker.getAddress());
        }
    }

    /** Returns the decision that follows from the answers of one round, or null if the instance must wait. */
    private @Nullable Decision decide(boolean isListed, List<Answer> all) {
        all.stream().flatMap(each -> Stream.ofNullable(each.note())).forEach(instanceState.waivers()::hear);
        SearchNote self = own.get();
        if (self.getPhase() == SearchNote.Phase.ENDS) {
            // An instance that is about to stop neither joins nor bootstraps a group.
            return null;
        }
        instanceState.gap().round(isListed, all, instance.nanoTime());
        Decision decision =
                Answer.youngestGroup(all).map(group -> join(group, all)).orElse(null);
        if (decision != null) {
            instanceState.readiness().signOfGroup();
        } else {
            List<Answer> answers = all.stream()
                    .filter(each -> !instanceState.waivers().excuses(each))
                    .toList();
            instanceState.readiness().noLeader(isListed, answers);
            if (!rule.allows(self, isListed, answers, instance.nanoTime())) {
                report(self, answers);
                return null;
            }
            decision = new Decision.Bootstrap(answers.stream()
                    .flatMap(each -> Stream.ofNullable(each.note()))
                    .toList());
        }
        hasDecided = true;
        instanceState.gap().end(instance.nanoTime());
        instanceState.reports().waitsNoLonger();
        return decision;
    }

    /** Returns the decision to join, or null while no member knows a leader. Only a leader can add this instance. */
    private static @Nullable Decision join(GroupOrigin group, List<Answer> answers) {
        List<String> seeds = answers.stream()
                .filter(each -> each.hasLeader() && group.equals(each.group()))
                .map(Answer::address)
                .toList();
        return seeds.isEmpty() ? null : new Decision.Join(group, seeds);
    }

    /**
     * Reports the addresses that prevent a bootstrap. While this instance still settles, other instances that settle or
     * search do not hold it up, and are left out.
     */
    private void report(SearchNote self, List<Answer> answers) {
        boolean hasSettled = self.getPhase() == SearchNote.Phase.SEARCHES;
        List<DiscoveryStatus.Wait> waits = answers.stream()
                .filter(each -> !BootstrapRule.agrees(each, self))
                .filter(each ->
                        hasSettled || !(each.is(SearchNote.Phase.NOT_YET) || each.is(SearchNote.Phase.SEARCHES)))
                // Silent addresses come first: they may need an operator, and the alarm explains only a few addresses.
                .sorted(Comparator.comparing(each -> each.note() != null))
                .map(each -> new DiscoveryStatus.Wait(each.address(), each.address() + " " + reason(each)))
                .toList();
        boolean isExpected = !hasSettled || answers.stream().allMatch(each -> each.note() != null);
        instanceState.reports().waits(id, ownReason(self, waits.isEmpty()), waits, isExpected);
    }

    private String ownReason(SearchNote self, boolean allAgree) {
        if (self.getPhase() != SearchNote.Phase.SEARCHES) {
            return "It waits for its settle time of "
                    + instance.settings().settle().toSeconds()
                    + " s before it agrees to a bootstrap. No action is needed for that.";
        }
        if (self.getRank().getBarred() && instanceState.listing().followsReadiness()) {
            return "The list named it only after it became ready, so it bootstraps no group. On Kubernetes, the service needs"
                    + " publishNotReadyAddresses: true. Once it has that, restart one instance.";
        }
        if (allAgree && rule.yields()) {
            return "It has answered an instance with a better rank, and waits for its settle time of "
                    + instance.settings().settle().toSeconds()
                    + " s again, in case that instance has bootstrapped a group. No action is needed for that.";
        }
        return allAgree && rule.isLate(instance.nanoTime())
                ? "The look-up and the questions take too long for a bootstrap. Check how fast the discovery answers."
                : "";
    }

    private static String reason(Answer answer) {
        SearchNote note = answer.note();
        String waive = " stop waiting for it (" + Advice.bootstrapWithout(answer.address()) + ").";
        if (answer.refusesHandshake()) {
            return "is listed, and the handshake with it is refused (" + answer.failure()
                    + "). Give both instances the same"
                    + " cluster id and TLS settings that fit, or undo the rollout. If it belongs to another application, give each"
                    + " a discovery name of its own.";
        }
        if (note == null) {
            return "is listed and does not answer (" + answer.failure() + "). If an instance runs there, let the others"
                    + " reach its port. If its machine is off, take it off the list (kubectl delete pod NAME --force), or"
                    + waive;
        }
        return switch (note.getPhase()) {
            case NOT_YET ->
                "has not been without a group for its settle time yet. If it keeps restarting, repair or remove it, or"
                        + waive;
            case SEARCHES -> "ranks better, and bootstraps the group. If that takes long, see its health.";
            case JOINS -> "is bootstrapping or joining a group. No action is needed.";
            case MEMBER -> "belongs to a group that this instance cannot join now. If that takes long, see its health.";
            case ENDS, UNRECOGNIZED -> "is stopping. If it hangs, end its process.";
        };
    }
}
