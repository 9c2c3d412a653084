package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.Member;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.testkit.Happening;
import io.reactorraft.testkit.internal.faults.Arena;
import io.reactorraft.testkit.internal.world.Dice;
import io.reactorraft.testkit.internal.world.DurableLog;
import io.reactorraft.testkit.internal.world.Outcomes;
import io.reactorraft.testkit.internal.world.Safety;
import io.reactorraft.testkit.internal.world.SimulatedDisk;
import io.reactorraft.testkit.internal.world.SimulatedNetwork;
import io.reactorraft.testkit.internal.world.Story;
import io.reactorraft.testkit.internal.world.VirtualTime;
import io.reactorraft.testkit.internal.world.Weather;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All there is of one run: time, chance, network, disks, members, clients, and the checks around them.
 *
 * <p>One thread; nothing happens outside of {@link #pass}.
 */
public final class SimulatedGroup<C, R> implements Arena {
    public static final String GROUP = "default";

    /** A run with more events goes in circles. */
    public static final long MOST_EVENTS = 5_000_000;

    /** Some election timeouts of a second: to notice it, and to hand over, perhaps twice. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final VirtualTime time = new VirtualTime();
    private final Dice dice;
    private final Story story;
    private final SimulatedNetwork network;
    private final Outcomes outcomes;
    private final Clients<C, R> clients;
    private final boolean leases;
    private final Safety safety;
    private final LoggedConfigurations logged;
    private final @Nullable Operator<C, R> operator;
    private final CopiedDisks<C, R> copiedDisks;
    private final SimulatedMember.Surroundings<C, R> around;
    private final Map<String, SimulatedMember<C, R>> members = new LinkedHashMap<>();
    private final Map<String, Integer> disks = new HashMap<>();
    private final List<Directory> directories = new ArrayList<>();
    private final Set<String> away = new HashSet<>();

    public SimulatedGroup(Plan<C, R> plan, long seed) {
        this.dice = new Dice(seed);
        this.story = new Story(time, plan.listener());
        List<Member> voters = new ArrayList<>();
        for (int i = 1; i <= plan.nodes(); i++) {
            voters.add(voter("n" + i));
        }
        this.logged = new LoggedConfigurations(story);
        this.safety = new Safety(story, this::onDisk, new InForce());
        this.network = new SimulatedNetwork(time, dice.fork(1), safety, story);
        this.outcomes = new Outcomes(story);
        this.clients = new Clients<>(this, plan, dice.fork(2));
        this.leases = plan.config().leaseReads();
        this.around = new SimulatedMember.Surroundings<>(
                time,
                dice.fork(3),
                network,
                safety,
                outcomes,
                story,
                new HashMap<>(),
                new HashMap<>(),
                eachNew(plan.machines()),
                voters,
                plan.config(),
                plan.asPart(),
                logged,
                new HashMap<>(),
                new HashMap<>());
        this.operator = plan.changesMembers() ? new Operator<>(this, plan, logged, dice.fork(4)) : null;
        this.copiedDisks = new CopiedDisks<>(this);
        voters.forEach(voter -> put(voter, List.of(), true));
        members.values().forEach(SimulatedMember::start);
    }

    /** Every start of a node begins with an empty state machine. */
    private static <M> Supplier<M> eachNew(Supplier<? extends M> machines) {
        Set<M> made = Collections.newSetFromMap(new IdentityHashMap<>());
        return () -> {
            M machine = machines.get();
            if (!made.add(machine)) {
                throw new IllegalStateException(
                        "the function given to of(...) has answered the same state machine twice: it has"
                                + " to make a new one each time");
            }
            return machine;
        };
    }

    private SimulatedMember<C, R> put(Member self, List<String> joinVia, boolean asAtFirst) {
        int number = disks.merge(self.id(), 1, Integer::sum);
        Dice own = dice.fork(self.id().hashCode() + 1_000_003L * (number - 1));
        SimulatedDisk disk = new SimulatedDisk(self.id(), number, time, own, safety);
        Directory directory = new Directory(disk);
        directories.add(directory);
        SimulatedMember<C, R> member = new SimulatedMember<>(self.id(), self, directory, joinVia, asAtFirst, around);
        members.put(self.id(), member);
        return member;
    }

    /** The run is over: closes the stores of state machines on disk, and deletes their files. */
    public void deleteFiles() {
        directories.forEach(Directory::delete);
    }

    /** The member of this id, where it is first started. */
    static Member voter(String id) {
        return Member.voter(id, "host" + id.substring(1) + ":7000");
    }

    private DurableLog onDisk(String id) {
        SimulatedMember<C, R> member = members.get(id);
        return member == null ? new DurableLog() : member.disk().onDisk(GROUP);
    }

    /** By the log, and not by what they think themselves. */
    private final class InForce implements Safety.InForce {
        @Override
        public List<ConfState> at(String id) {
            return member(id).inForce();
        }

        @Override
        public void handed(String id) {
            member(id).handed();
        }

        @Override
        public void committed(Entry entry) {
            logged.committed(entry);
        }

        @Override
        public void forgotten() {
            logged.forget();
        }
    }

    // --------------------------------------------------------------------------------------------- members come and go

    /** Who changes the members; null: nobody does. */
    @Nullable
    Operator<C, R> operator() {
        return operator;
    }

    /** Ids of the members that start the group. */
    List<String> founders() {
        return around.founders().stream().map(Member::id).toList();
    }

    /** A process with an empty disk, that asks to be let in; whoever had the id before is gone for good. */
    void join(Member self, List<String> joinVia) {
        SimulatedMember<C, R> before = members.get(self.id());
        if (before != null && !before.isLost()) {
            before.crash();
            safety.lost(self.id());
        }
        away.remove(self.id());
        boolean wasFirst =
                around.founders().stream().anyMatch(first -> first.id().equals(self.id()));
        boolean asAtFirst = wasFirst && dice.permille(500);
        if (asAtFirst) {
            story.count(Happening.FIRST_FLAGS_AGAIN);
        }
        put(self, joinVia, asAtFirst).start();
    }

    /** A process of the member {@code of}, which may run beside it, with this directory; it takes the place of one of the same id. */
    void startCopy(String id, String of, Directory copy) {
        if (id.equals(of)) {
            crash(id);
            safety.lost(id);
        }
        away.remove(id);
        SimulatedMember<C, R> member = new SimulatedMember<>(id, member(of).self(), copy, List.of(), false, around);
        members.put(id, member);
        member.start();
    }

    /** The member is itself again: with the directory that it had before it was given another one. */
    void bringBack(SimulatedMember<C, R> original) {
        crash(original.id());
        members.put(original.id(), original);
        original.start();
    }

    /** From its next start on the member is found at this address. */
    void move(String id, String address) {
        story.count(Happening.MEMBER_MOVED);
        story.tell(id, -16, address.hashCode(), () -> "moves to " + address);
        around.moved().put(id, address);
    }

    /** The member at its address of today. */
    Member placed(Member member) {
        return around.placed(member);
    }

    /** Whatever was acknowledged may be lost from now on. */
    void disksForget() {
        story.disksForget();
        safety.end();
    }

    /** The process is killed, and its disk gone. */
    void lose(String id) {
        member(id).lose();
        safety.lost(id);
        away.add(id);
    }

    /** The process is killed for good. */
    void dismiss(String id) {
        member(id).crash();
        away.add(id);
    }

    /** Who was dismissed takes part again. */
    void welcome(String id) {
        away.remove(id);
    }

    /** Whether its disk holds more than what every first member begins with. */
    boolean isPastTheFirstEntry(String id) {
        return onDisk(id).lastIndex() > 1;
    }

    /** All that ever took part. */
    Set<String> everybody() {
        return members.keySet();
    }

    @Override
    public void crash(String id) {
        member(id).crash();
    }

    @Override
    public void restart(String id) {
        SimulatedMember<C, R> member = member(id);
        if (!member.isRunning() && !away.contains(id)) {
            member.crash();
            member.start();
        }
    }

    @Override
    public Dice dice() {
        return dice;
    }

    @Override
    public VirtualTime time() {
        return time;
    }

    @Override
    public SimulatedNetwork network() {
        return network;
    }

    @Override
    public Story story() {
        return story;
    }

    public Outcomes outcomes() {
        return outcomes;
    }

    public Clients<C, R> clients() {
        return clients;
    }

    public SimulatedMember<C, R> member(String id) {
        return Objects.requireNonNull(members.get(id), () -> "no member '" + id + "', only " + members.keySet());
    }

    @Override
    public List<String> members() {
        List<String> present = new ArrayList<>(members.keySet());
        present.removeAll(away);
        return present;
    }

    @Override
    public List<String> running() {
        return members.values().stream()
                .filter(SimulatedMember::isRunning)
                .map(SimulatedMember::id)
                .toList();
    }

    @Override
    public @Nullable String leader() {
        String leader = null;
        long highest = 0;
        for (SimulatedMember<C, R> member : members.values()) {
            if (member.isRunning()
                    && member.node().status().leadership().leading()
                    && member.node().status().leadership().term() > highest) {
                highest = member.node().status().leadership().term();
                leader = member.id();
            }
        }
        return leader;
    }

    @Override
    public void pass(long nanos) {
        long limit = time.now() + nanos;
        boolean more = true;
        while (more && story.violation() == null) {
            if (time.happened() > MOST_EVENTS) {
                story.violation("more than " + MOST_EVENTS + " events happened: something goes in circles");
                return;
            }
            try {
                more = time.next(limit);
            } catch (RuntimeException | Error failure) { // of whichever node's task this was: it must not throw
                story.violation("a task failed: " + failure + Story.at(failure));
            }
            for (SimulatedMember<C, R> member : members.values()) {
                member.watch();
            }
        }
    }

    @Override
    public void stop(String id) {
        member(id).stop();
    }

    @Override
    public void pause(String id, long nanos) {
        member(id).pause(nanos);
    }

    @Override
    public SimulatedDisk disk(String id) {
        return member(id).disk();
    }

    @Override
    public void lagApplier(String id, long nanos) {
        member(id).lagApplier(nanos);
    }

    @Override
    public void burst(String id) {
        clients.burst(id);
    }

    @Override
    public void special() {
        String leader = leader();
        if (operator != null && dice.permille(500)) {
            operator.one();
            return;
        }
        switch ((int) dice.below(6)) {
            case 0 -> clients.transfer(dice.oneOf(members()), dice.oneOf(members()));
            case 1 -> clients.crowd(dice.oneOf(members()));
            case 2 -> lagApplier(dice.oneOf(members()), TimeUnit.MILLISECONDS.toNanos(dice.between(1_000, 6_000)));
            case 3 -> {
                if (leader != null && leases) {
                    leaseEdge(leader);
                }
            }
            case 4 -> {
                if (operator != null) {
                    copiedDisks.one(operator);
                } else if (leader != null && isCalm()) {
                    stallLeader(leader);
                }
            }
            default -> burst(dice.oneOf(members()));
        }
    }

    /** Everybody runs, hears everybody, and has a disk that answers. */
    private boolean isCalm() {
        return isCalmBut("");
    }

    /** As {@link #isCalm}, whatever becomes of this one. */
    boolean isCalmBut(String id) {
        return members().stream()
                        .filter(other -> !other.equals(id))
                        .map(this::member)
                        .allMatch(member -> member.isAwake() && !member.disk().isAtFault())
                && network.isWhole();
    }

    /** Nothing that goes on is slow or goes wrong from now on. */
    void calmDown() {
        members().forEach(id -> lagApplier(id, 0));
        members.values().forEach(member -> member.disk().mend());
        network.weather(Weather.FAIR);
    }

    /** A leader whose disk hangs must not keep its office, nor get it back. Nothing else is wrong meanwhile. */
    private void stallLeader(String leader) {
        calmDown();
        disk(leader).stalled(true);
        burst(leader);
        pass(STALL_NANOS);
        if (!isOtherwiseCalm(leader)) {
            return; // something that was to happen later happened now
        }
        String now = leader();
        long owed = disk(leader).owesNanos(); // less than the stall lasted where nobody wrote at first
        if (leader.equals(now)) {
            if (owed > STALL_NANOS * 3 / 4) {
                story.violation(leader + " has had no answer of its disk for " + TimeUnit.NANOSECONDS.toSeconds(owed)
                        + " s, and still leads");
            }
        } else if (now != null) {
            story.count(Happening.STALLED_LEADER_REPLACED);
        }
        disk(leader).stalled(false);
    }

    private boolean isOtherwiseCalm(String stalled) {
        return story.violation() == null
                && members.values().stream().allMatch(SimulatedMember::isAwake)
                && members.values().stream()
                        .allMatch(member ->
                                member.disk().isAtFault() == member.id().equals(stalled))
                && network.isWhole();
    }

    /** A leader that nobody hears, asked again and again while its lease ends and others elect the next one. */
    private void leaseEdge(String leader) {
        boolean slow = dice.permille(400); // it answers when its lease has long ended
        if (slow) {
            lagApplier(leader, TimeUnit.MILLISECONDS.toNanos(dice.between(300, 1_500)));
        }
        isolate(leader);
        long limit = time.now() + TimeUnit.MILLISECONDS.toNanos(2_600);
        while (time.now() < limit && story.violation() == null) {
            members().forEach(this::burst);
            pass(TimeUnit.MILLISECONDS.toNanos(dice.between(20, 150)));
        }
        if (slow) {
            lagApplier(leader, 0);
        }
        heal();
    }
}
