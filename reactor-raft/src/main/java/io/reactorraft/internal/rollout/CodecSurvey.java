package io.reactorraft.internal.rollout;

import io.reactorraft.Member;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.request.PeerCalls;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.RecordedCodecs;
import io.reactorraft.replicated.Roster;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Has a leader ask each member for the descriptions of its codecs, and finds what the log must record of them. Each start of a member
 * brings a handshake, so an answer holds until the next one.
 *
 * <p><b>Threads.</b> Loop only, but for {@link #met}.
 */
public final class CodecSurvey {
    private final NodeContext node;
    private final MemberDirectory members;
    private final Supplier<AppliedView> applied;
    private final Map<String, Question> questions = new HashMap<>();
    private long term;
    private Roster surveyed = Roster.EMPTY;
    private boolean isRecorded;
    private boolean isSettled;

    /** A late answer of an earlier process changes only a question that is gone. */
    private static final class Question {
        private @Nullable Map<String, String> answer;
        private boolean isOpen;
        private @Nullable Long failedNanos;
    }

    public CodecSurvey(NodeContext node, MemberDirectory members, Supplier<AppliedView> applied) {
        this.node = node;
        this.members = members;
        this.applied = applied;
    }

    static Map<String, Map<String, String>> byMember(RecordedCodecs recorded) {
        Map<String, Map<String, String>> byMember = new HashMap<>();
        recorded.getReleasesList()
                .forEach(release ->
                        release.getMembersList().forEach(id -> byMember.put(id, release.getDescriptionsMap())));
        return byMember;
    }

    private boolean isNeeded() {
        AppliedView now = applied.get();
        return !now.program().codecs().isEmpty() || now.codecs().getReleasesCount() > 0;
    }

    /** A handshake with the peer has succeeded. Any thread. */
    public void met(String peerId) {
        if (isNeeded()) {
            node.loop().post(core -> {
                isRecorded &= questions.remove(peerId) == null;
                isSettled &= isRecorded;
            });
        }
    }

    /** Whether the log records the answers of all members but the absent ones, as of the latest tick. */
    public boolean isSettledWithout(List<String> absent) {
        return isSettled || !isNeeded() || (isRecorded && haveAnswered(absent));
    }

    private boolean haveAnswered(List<String> absent) {
        return questions.entrySet().stream()
                .allMatch(each -> each.getValue().answer != null || absent.contains(each.getKey()));
    }

    /**
     * Once a tick, while this node leads. Returns the codecs if the log records others, and otherwise null.
     *
     * @param absent the members that a sleeping group does without. Each failed question would cost it a further tick
     */
    @SuppressWarnings("ReferenceEquality") // both are replaced when they change
    @Nullable
    RecordedCodecs tick(long leaderTerm, List<String> absent) {
        if (!isNeeded()) {
            return null;
        }
        if (term != leaderTerm) { // another leader may have met a member that this node has not
            term = leaderTerm;
            questions.clear();
        } else if (isSettled && surveyed == members.roster()) {
            return null;
        }
        surveyed = members.roster();
        questions.keySet().retainAll(surveyed.members().keySet());
        members.all().forEach(member -> askIfDue(member, absent.contains(member.id())));
        Map<String, Map<String, String>> recorded = byMember(applied.get().codecs());
        SortedMap<String, Map<String, String>> known = new TreeMap<>();
        boolean awaitsFirstAnswers = false;
        for (Map.Entry<String, Question> each : questions.entrySet()) {
            Question question = each.getValue();
            Map<String, String> codecs = question.answer != null ? question.answer : recorded.get(each.getKey());
            if (codecs != null || recorded.isEmpty()) {
                known.put(each.getKey(), codecs != null ? codecs : Map.of());
            }
            awaitsFirstAnswers |= recorded.isEmpty() && codecs == null && question.failedNanos == null;
        }
        isRecorded = recorded.entrySet().containsAll(known.entrySet());
        isSettled = isRecorded && haveAnswered(List.of());
        return isRecorded || awaitsFirstAnswers ? null : record(known);
    }

    private static RecordedCodecs record(SortedMap<String, Map<String, String>> byMember) {
        Map<Map<String, String>, RecordedCodecs.Release.Builder> releases = new LinkedHashMap<>();
        byMember.forEach((id, codecs) -> releases.computeIfAbsent(
                        codecs, first -> RecordedCodecs.Release.newBuilder().putAllDescriptions(new TreeMap<>(codecs)))
                .addMembers(id));
        RecordedCodecs.Builder recorded = RecordedCodecs.newBuilder();
        releases.values().forEach(recorded::addReleases);
        return recorded.build();
    }

    private void askIfDue(Member member, boolean isAbsent) {
        Question question = questions.computeIfAbsent(member.id(), first -> new Question());
        Duration patience = node.config().electionTimeout();
        if (member.id().equals(node.settings().id())) {
            question.answer = applied.get().program().codecs();
        }
        boolean pauses =
                question.failedNanos != null && node.nanoTime() - question.failedNanos < patience.toNanos() / 4;
        if (question.answer != null || question.isOpen || pauses || isAbsent) {
            return;
        }
        question.isOpen = true;
        Mono<ForwardReply> answer = PeerCalls.ask(
                        node,
                        member.address(),
                        ForwardRequest.newBuilder().setPing(true).setAsksForCodecs(true))
                .filter(reply -> reply.hasProgram() // a member that still searches for its group tells none
                        && reply.getMembers().getMembersList().stream()
                                .anyMatch(self -> self.getId().equals(member.id())))
                .single();
        PeerCalls.within(
                        answer,
                        patience,
                        Mono.error(TimeoutException::new),
                        node.threads().timers())
                .subscribe(
                        reply -> node.loop().post(core -> question.answer = reply.getCodecsMap()),
                        failure -> node.loop().post(core -> {
                            question.isOpen = false;
                            question.failedNanos = node.nanoTime();
                        }));
    }
}
