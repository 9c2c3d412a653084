package io.reactorraft.testkit.internal.cluster;

import com.google.protobuf.ByteString;
import io.reactorraft.Member;
import io.reactorraft.Membership;
import io.reactorraft.testkit.internal.world.Dice;
import io.reactorraft.testkit.internal.world.LoggedMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Changes the members of a simulated cluster as people and controllers do: has members added, removed, promoted and
 * demoted, sets the whole group a target, takes disks away and has the members replaced, and starts the processes that go
 * with it. It asks anybody, and while other changes and faults go on.
 *
 * <p>Checked: each request has an answer in time, and an answer that says "done" is true by the log; who is a member is
 * not sent away, and who was removed ends by itself; in the end the group comes to where it was told to.
 *
 * <p>What it does not do is what no group survives: it takes one disk at a time, and nothing else while that is replaced.
 */
final class Operator<C, R> {
    private static final int LEAST_VOTERS = 2;
    private static final int MORE_MEMBERS = 3;
    private static final long TARGET_NANOS = TimeUnit.SECONDS.toNanos(90);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SimulatedGroup<C, R> group;
    private final LoggedConfigurations logged;
    private final Dice dice;
    private final MembershipQuestions<C, R> questions;
    private final int mostMembers;
    private int born;
    private int moves;
    private @Nullable String lost;
    private boolean resting;
    private boolean paused;

    Operator(SimulatedGroup<C, R> group, Plan<C, R> plan, LoggedConfigurations logged, Dice dice) {
        this.group = group;
        this.logged = logged;
        this.dice = dice;
        this.questions = new MembershipQuestions<>(group, plan, logged, dice, id -> id.equals(lost));
        this.born = plan.nodes();
        this.mostMembers = plan.nodes() + MORE_MEMBERS;
    }

    void start() {
        group.time().after(millis(dice.between(200, 2_500)), () -> {
            if (!resting) {
                one();
                start();
            }
        });
    }

    /** One change, now; unless a disk is being replaced. */
    void one() {
        if (resting || paused || lost != null || logged.lastIndex() == 0) {
            return;
        }
        switchOff();
        switch ((int) dice.below(10)) {
            case 0, 1 -> add();
            case 2, 3 -> remove();
            case 4, 5 -> loseDisk();
            case 6 -> changeVote();
            case 7 -> comeBack();
            case 8 -> move();
            default -> reconcile();
        }
    }

    // --------------------------------------------------------------------------------------------- what it asks for

    private void add() {
        if (logged.latest().target().size() < mostMembers) {
            Member next = born();
            if (dice.permille(500)) {
                ask(
                        "add " + next.id(),
                        members -> members.add(next),
                        now -> now.members().containsKey(next.id()));
            }
            launch(next);
        }
    }

    private Member born() {
        return member("n" + ++born, dice.permille(250));
    }

    /** Where it is today. */
    private Member member(String id, boolean learner) {
        String address = group.placed(SimulatedGroup.voter(id)).address();
        return learner ? Member.learner(id, address) : Member.voter(id, address);
    }

    /** Whom the group is to have, each where it is today: whoever asks for all of them knows that. */
    private Map<String, Member> target() {
        Map<String, Member> target = logged.latest().target();
        target.replaceAll((id, member) -> member(id, member.learner()));
        return target;
    }

    /** Its process is started a little later, by somebody else. */
    private void launch(Member next) {
        group.time().after(millis(dice.below(2_000)), () -> {
            if (!resting) {
                switchOn(next);
            }
        });
    }

    /** With an empty disk, unless it has one that the group takes. */
    private void switchOn(Member member) {
        String id = member.id();
        boolean known = group.everybody().contains(id) && !group.member(id).isLost();
        if (known && !logged.latest().isGone(group.disk(id).dataId())) {
            group.welcome(id);
        } else {
            group.join(member, via(id));
        }
    }

    private List<String> via(String id) {
        List<String> asked = new ArrayList<>();
        List<String> others = new ArrayList<>(logged.latest().members().keySet());
        if (others.isEmpty()) { // the first entry may be lost with the disk that held it
            others.addAll(group.founders());
        }
        others.remove(id);
        while (!others.isEmpty() && asked.size() < 3) {
            String other = dice.oneOf(others);
            others.remove(other);
            asked.add(other);
        }
        return asked;
    }

    private void remove() {
        Map<String, Member> target = target();
        String id = dice.oneOf(List.copyOf(target.keySet()));
        target.remove(id);
        if (voters(target) >= LEAST_VOTERS) {
            ask(
                    "remove " + id,
                    members -> members.remove(id),
                    now -> !now.members().containsKey(id));
        }
    }

    private void changeVote() {
        Map<String, Member> target = target();
        String id = dice.oneOf(List.copyOf(target.keySet()));
        Member known = target.get(id);
        if (known != null && known.learner()) {
            ask("promote " + id, members -> members.promote(id), now -> isIn(now, id, false));
        } else if (voters(target) > LEAST_VOTERS) {
            ask("demote " + id, members -> members.add(member(id, true)), now -> isIn(now, id, true));
        }
    }

    private static boolean isIn(LoggedMembers now, String id, boolean learner) {
        Member known = now.members().get(id);
        return known != null && known.learner() == learner;
    }

    /** An id that was removed is added again, and comes with an empty disk. */
    private void comeBack() {
        LoggedMembers now = logged.latest();
        List<String> removed = group.everybody().stream()
                .filter(id -> now.isRemoved(id) && !now.target().containsKey(id))
                .toList();
        if (removed.isEmpty() || now.target().size() >= mostMembers) {
            reconcile();
            return;
        }
        Member again = member(dice.oneOf(removed), dice.permille(250));
        questions.ask(
                "add " + again.id() + " again",
                members -> members.add(again),
                later -> later.members().containsKey(again.id()),
                done -> launch(again),
                failed -> {});
    }

    private void reconcile() {
        Map<String, Member> target = target();
        for (long leave = dice.below(3); leave > 0; leave--) {
            String id = dice.oneOf(List.copyOf(target.keySet()));
            Member before = target.remove(id);
            if (voters(target) < LEAST_VOTERS && before != null) {
                target.put(id, before);
            }
        }
        for (long come = dice.below(3); come > 0 && target.size() < mostMembers; come--) {
            Member next = born();
            target.put(next.id(), next);
            launch(next);
        }
        reconcile(target, members -> {});
    }

    private void reconcile(Map<String, Member> target, Consumer<List<Member>> done) {
        questions.ask(
                "be " + target.keySet(),
                members -> members.reconcile(target.values()),
                now -> isAt(now, target),
                done,
                failed -> {});
    }

    private static boolean isAt(LoggedMembers now, Map<String, Member> target) {
        return now.confState().getVotersOutgoingCount() == 0 && now.members().equals(target);
    }

    private static long voters(Map<String, Member> members) {
        return members.values().stream().filter(member -> !member.learner()).count();
    }

    // --------------------------------------------------------------------------------------------- moves

    /** One member, or all after the power was off. Not while somebody is asked for members where they were before. */
    private void move() {
        if (questions.mayChangeSomething() || isChanging()) {
            return;
        }
        List<String> members = List.copyOf(logged.latest().members().keySet()); // their processes may be yet to come
        if (!group.everybody().containsAll(members)) {
            return;
        }
        List<String> movers = dice.permille(300) ? members : List.of(dice.oneOf(members));
        moves++;
        movers.forEach(group::crash);
        movers.forEach(id -> group.move(id, "host" + id.substring(1) + "-" + moves + ":7000"));
        movers.forEach(id -> group.time().after(millis(dice.below(2_000)), () -> group.restart(id)));
    }

    private boolean areMovesNoted() {
        return logged.latest().members().values().stream().allMatch(member -> member.equals(group.placed(member)));
    }

    // ---------------------------------------------------------------------------------------------------- lost disks

    /** Whether the group is on its way to other members, or may be soon. */
    boolean isChanging() {
        return questions.isAnyOpen() || logged.latest().isUnderWay();
    }

    /** It asks for nothing until {@link #takeOverDisk}. */
    void pause() {
        paused = true;
    }

    /** Voters of which one may lose its disk; empty: a group that is about to lose a voter cannot lose a disk as well. */
    private List<String> sparable() {
        LoggedMembers now = logged.latest();
        List<String> voters = now.confState().getVotersList().stream()
                .filter(id -> now.dataId(id) != null && group.member(id).isMember())
                .filter(id -> group.isPastTheFirstEntry(id)) // else it votes for nobody who is further
                .toList();
        boolean some = voters.size() < now.confState().getVotersCount() || logged.needsAllVoters(group::member);
        return some || questions.mayChangeSomething() || isChanging() || voters.size() < 3 ? List.of() : voters;
    }

    /** Somebody else does something to the disk of a member, whose id is answered; null: not now. */
    @Nullable
    String takeOverDisk() {
        paused = false;
        if (!isChanging()) {
            questions.settled();
        }
        List<String> voters = resting || lost != null ? List.of() : sparable();
        lost = voters.isEmpty() ? lost : dice.oneOf(voters);
        return voters.isEmpty() ? null : lost;
    }

    /** The disk is as it was. */
    void giveBack(String id) {
        lost = id.equals(lost) ? null : lost;
    }

    private void loseDisk() {
        List<String> voters = sparable();
        if (voters.isEmpty()) {
            reconcile();
            return;
        }
        String id = dice.oneOf(voters);
        String leader = group.leader();
        lost = id;
        if (leader != null && !leader.equals(id) && voters.contains(leader) && dice.permille(400)) {
            List<String> ahead = aloneAhead(leader, id, voters);
            group.time().after(millis(dice.between(50, 500)), () -> {
                loseDisk(id, true);
                ahead.stream().filter(group.running()::contains).forEach(group::crash);
                group.heal();
                group.time().after(millis(dice.between(1_500, 5_000)), () -> ahead.forEach(group::restart));
            });
        } else {
            loseDisk(id, dice.permille(300));
        }
    }

    /** Just a majority, of which this one is, goes on; who belongs to it beside this one. */
    private List<String> aloneAhead(String leader, String id, List<String> voters) {
        List<String> ahead = new ArrayList<>(List.of(leader));
        for (String other : voters) {
            if (!other.equals(leader) && !other.equals(id)) {
                if (ahead.size() < voters.size() / 2) {
                    ahead.add(other);
                } else {
                    group.isolate(other);
                }
            }
        }
        group.burst(leader);
        return ahead;
    }

    /**
     * The disk is gone.
     *
     * @param early whether its process is back at once: until it is replaced nobody must take it for the one that it was
     */
    void loseDisk(String id, boolean early) {
        ByteString disk = group.disk(id).dataId();
        group.lose(id);
        Member gone = member(id, false);
        if (early) {
            group.join(gone, via(id));
        }
        group.time().after(millis(dice.below(3_000)), () -> replace(gone, disk));
    }

    private void startAnew(Member gone) {
        SimulatedMember<C, R> there = group.member(gone.id());
        if (there.isLost() || logged.latest().isGone(there.disk().dataId())) {
            group.join(gone, via(gone.id()));
        } else {
            group.restart(gone.id());
        }
    }

    /** Asks until it is told; its process is started only then. */
    private void replace(Member gone, ByteString disk) {
        boolean[] over = {false};
        Runnable again = () -> {
            if (!over[0]) {
                over[0] = true;
                replace(gone, disk);
            }
        };
        questions.ask(
                "replace " + gone.id(),
                members -> members.replace(gone.id()),
                now -> !disk.equals(now.dataId(gone.id())),
                done -> {
                    if (!over[0]) {
                        over[0] = true;
                        lost = null;
                        startAnew(gone);
                    }
                },
                failed -> {
                    if (!logged.latest().target().containsKey(gone.id())) {
                        over[0] = true;
                        lost = null; // somebody had removed it before
                    } else {
                        group.time().after(millis(dice.between(300, 2_000)), again);
                    }
                });
        group.time().after(MembershipQuestions.GIVE_UP_NANOS, again);
    }

    // ----------------------------------------------------------------------------------------------------- processes

    /** Machines of removed members are taken away, now and then before those have heard of it. */
    private void switchOff() {
        LoggedMembers now = logged.latest();
        for (String id : group.members()) {
            boolean gone = now.isRemoved(id) && !now.target().containsKey(id);
            if (gone && dice.permille(200)) {
                group.dismiss(id);
            }
        }
    }

    /** Who is to be a member runs, on a disk that the group takes; who asked in vain, or has ended, goes. */
    private void attend() {
        LoggedMembers now = logged.latest();
        Map<String, Member> wanted = new TreeMap<>(now.members());
        wanted.putAll(now.target());
        for (String id : group.members()) {
            SimulatedMember<C, R> member = group.member(id);
            if (!wanted.containsKey(id) && (!member.isRunning() || !member.isEstablished())) {
                group.dismiss(id);
            }
        }
        wanted.values().stream().filter(member -> !member.id().equals(lost)).forEach(this::switchOn);
    }

    // ------------------------------------------------------------------------------------------------------- the end

    /** It asks for nothing new any more. */
    void rest() {
        resting = true;
    }

    /** All faults are over: everything that was asked for is carried out, and then one last target. */
    void finish() {
        if (!await(() -> !logged.latest().isUnderWay() && lost == null)) {
            violation("no progress: all faults are over, and the group has " + logged.latest() + ", and was told to be "
                    + logged.latest().target().keySet());
            return;
        }
        if (!await(this::areMovesNoted)) {
            violation("no progress: all faults are over, and the group has not noted where its members are: "
                    + logged.latest().members());
            return;
        }
        Map<String, Member> last = target();
        if (voters(last) > LEAST_VOTERS) {
            last.remove(dice.oneOf(List.copyOf(last.keySet())));
        }
        if (voters(last) == 0 || !reach(last)) {
            return;
        }
        if (!await(() -> group.members().stream().map(group::member).allMatch(this::isAccountedFor))) {
            violation("no progress: all faults are over, and somebody that was removed runs on: of " + group.members()
                    + " members are " + logged.latest().members().keySet());
        }
        group.members().stream().filter(id -> !group.member(id).isMember()).forEach(group::dismiss);
    }

    /** A removed member ends. If it finds nobody who could tell it, since all have left or moved, it raises an alarm. */
    private boolean isAccountedFor(SimulatedMember<C, R> one) {
        return one.isMember()
                || !one.isRunning()
                || (!one.finds(logged.latest().members().keySet()) && one.missesLeader());
    }

    private boolean reach(Map<String, Member> last) {
        boolean[] told = {false};
        boolean reached = await(() -> {
            if (!told[0] && !questions.isAnyOpen()) {
                reconcile(last, done -> told[0] = true);
            }
            return told[0] && isAt(logged.latest(), last);
        });
        if (!reached) {
            violation("no progress: all faults are over, and the group has " + logged.latest()
                    + ", and was asked again and again to be " + new TreeSet<>(last.keySet()));
        }
        return reached;
    }

    private boolean await(BooleanSupplier there) {
        long limit = group.time().now() + TARGET_NANOS;
        boolean reached = there.getAsBoolean();
        while (!reached && group.time().now() < limit && group.story().violation() == null) {
            mend();
            group.pass(LOOK_NANOS);
            reached = there.getAsBoolean();
        }
        return reached && group.story().violation() == null;
    }

    /** Everybody who is to be a member runs, and nobody else who has not been one. */
    void mend() {
        if (logged.lastIndex() > 0) {
            attend();
        }
        group.mend();
    }

    private void ask(String what, Function<Membership, Mono<List<Member>>> call, Predicate<LoggedMembers> made) {
        questions.ask(what, call, made, done -> {}, failed -> {});
    }

    private void violation(String what) {
        group.story().violation(what);
    }

    private static long millis(long count) {
        return TimeUnit.MILLISECONDS.toNanos(count);
    }
}
