package io.reactorraft.internal.discovery.list;

import io.reactorraft.DiscoveryStatus;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.Decision;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.discovery.Listing;
import io.reactorraft.internal.discovery.Questions;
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
 * The rounds of an instance without a group: look the list up, ask every address, and then join a group, bootstrap one, or wait.
 *
 * <p><b>Threads.</b> The control queue.
 */
public final class ListSearch {

    public static final Duration PAUSE = Duration.ofSeconds(1);

    /** Members that have called, and are asked in the next round. One is enough to join their group. */
    private static final int MAX_CALLERS = 3;

    private final Instance instance;
    private final InstanceState instanceState;
    private final String id;
    private final BootstrapRule rule;
    private final Supplier<SearchNote> own;
    private final Set<String> callers = new TreeSet<>();
    private boolean hasDecided;

    /** {@code own} is what this instance says of itself at the moment. */
    ListSearch(
            Instance instance, InstanceState instanceState, String id, BootstrapRule rule, Supplier<SearchNote> own) {
        this.instance = instance;
        this.instanceState = instanceState;
        this.id = id;
        this.rule = rule;
        this.own = own;
    }

    /** True from the very task that decides, so that no later answer says "I search". */
    boolean hasDecided() {
        return hasDecided;
    }

    Mono<Decision> run(Questions questions) {
        return instance.untilEmitted(Mono.defer(() -> round(questions)), PAUSE);
    }

    private Mono<Decision> round(Questions questions) {
        Listing listing = instanceState.listing();
        rule.beginRound(own.get(), instance.nanoTime());
        return listing.lookUp()
                .doOnTerminate(() -> instanceState.reports().lookedUp(id))
                .flatMap(list -> ask(questions, listing.others(list))
                        .mapNotNull(answers -> decide(listing.namesThisInstance(list), answers)));
    }

    /** An old list may lack every member. So members that have called are asked, too, and their answers count if they have a group. */
    private Mono<List<Answer>> ask(Questions questions, List<String> listed) {
        List<String> all =
                Stream.concat(listed.stream(), callers.stream()).distinct().toList();
        callers.clear();
        return questions
                .ask(all, own.get())
                .map(answers -> answers.stream()
                        .filter(each -> each.group() != null || listed.contains(each.address()))
                        .toList());
    }

    /** Another instance has asked this one. */
    void askedBy(SearchNote asker) {
        if (asker.getHasLeader()) {
            instanceState.readiness().calledByGroup();
        }
        if (asker.getPhase() == SearchNote.Phase.MEMBER && callers.size() < MAX_CALLERS) {
            callers.add(asker.getAddress());
        }
    }

    private @Nullable Decision decide(boolean isListed, List<Answer> all) {
        all.stream().flatMap(each -> Stream.ofNullable(each.note())).forEach(instanceState.waivers()::hear);
        SearchNote self = own.get();
        if (self.getPhase() == SearchNote.Phase.ENDS) {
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

    /** Null while the group has no leader: nobody could let this instance in. */
    private static @Nullable Decision join(GroupOrigin group, List<Answer> answers) {
        List<String> seeds = answers.stream()
                .filter(each -> each.hasLeader() && group.equals(each.group()))
                .map(Answer::address)
                .toList();
        return seeds.isEmpty() ? null : new Decision.Join(group, seeds);
    }

    private void report(SearchNote self, List<Answer> answers) {
        boolean hasSettled = self.getPhase() == SearchNote.Phase.SEARCHES;
        List<DiscoveryStatus.Wait> waits = answers.stream()
                .filter(each -> !BootstrapRule.agrees(each, self))
                .filter(each ->
                        hasSettled || !(each.is(SearchNote.Phase.NOT_YET) || each.is(SearchNote.Phase.SEARCHES)))
                .sorted(Comparator.comparing(
                        each -> each.note() != null)) // silence needs an operator, so it comes first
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
