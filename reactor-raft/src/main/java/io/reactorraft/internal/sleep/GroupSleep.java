package io.reactorraft.internal.sleep;

import io.reactorraft.RaftConfig;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SleepOffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node of a host sleeps, and when it wakes.
 *
 * <pre>
 *   1. A leader that has been idle for an election timeout offers a token in its heartbeats.
 *   2. A follower that is idle too, with the same term and log, has its host list the token.
 *   3. Once the hosts of all followers that it can reach list the token, the leader lists it, and sleeps.
 *   4. Once the leader's host lists the token, the followers sleep.
 * </pre>
 *
 * <p>A node sleeps only while it hears those hosts, and they list the token. A node that wakes takes the token from its list, which wakes
 * the others. A member without a host lists nothing, so its group stays awake.
 *
 * <p>A write or a read that ends quickly wakes nobody, because the core needs ticks only to repeat what was lost, and to notice silence.
 * Each member that stays asleep thereby vouches that it has applied its log.
 *
 * <p>The leader leaves out members to which it has no connection, since no heartbeat would reach them. It wakes once one of them is back.
 *
 * <p><b>Threads.</b> Loop only, but for the methods that say otherwise.
 */
public final class GroupSleep {
    private final HostHeartbeat host;
    private final Node node;
    private final Sleeper.Owner owner;
    private volatile @Nullable Sleeper sleeper;
    private volatile @Nullable Message latestHeartbeat;
    private volatile boolean isPartnerGone;
    private volatile boolean isAlerted;
    private boolean wasAlerted; // in this turn
    private long lookedNanos;
    private @Nullable Rest rest;
    private List<String> absent = List.of();
    private boolean isCalm;
    private long disturbedNanos;

    /** What sleep needs of the rest of the node. */
    public interface Node {
        /** Whether nothing outside of the core needs the heartbeats of this group, which the absent members do not get anyway. */
        boolean maySleep(RawNode core, List<String> absent);

        /** The members to which this node has no connection. */
        List<String> unreachable();

        /** Whether there is work that has not woken the loop. Any thread. */
        boolean needsTick();

        /** The partner's host has just vouched for it, which counts as a heartbeat or as its answer. */
        void heard(RawNode core, String partner);

        /** The host of this follower's leader has been silent for an election timeout. */
        void leaderIsSilent(RawNode core, String leaderId);

        /** The node has fallen asleep, or has woken. */
        void changed(boolean isAsleep);

        /** Any thread. */
        void send(Message.Builder message);

        /** Has the loop take a turn. Any thread. */
        void alert();

        long nanoTime();
    }

    /** The term and the end of the log, and since when they have not changed. */
    private record Rest(long term, long lastIndex, long sinceNanos) {}

    public GroupSleep(HostHeartbeat host, RaftConfig config, Node node) {
        this.host = host;
        this.node = node;
        this.owner = new Sleeper.Owner(Pace.of(config), node::send, node::needsTick, this::alerted);
    }

    /** Any thread. */
    public boolean isAsleep() {
        Sleeper now = sleeper;
        return now != null && now.isAsleep;
    }

    /** Whether this node sleeps, and the heartbeats of that member's host stand for that member. Any thread. */
    public boolean hears(String memberId) {
        Sleeper now = sleeper;
        return now != null && now.isAsleep && !isPartnerGone && now.partners.contains(memberId);
    }

    /** The members that this leader's sleep leaves out. */
    public List<String> absent() {
        return absent;
    }

    /** Whether a write or a read is under way in this sleep, so that a tick has to see whether it ends. */
    public boolean isDisturbed() {
        return !isCalm;
    }

    /** Whether this turn belongs to a write or a read that has ended in time. */
    public boolean hasJustSettled() {
        return isCalm && node.nanoTime() - disturbedNanos < owner.pace().graceNanos();
    }

    /** Whether the host has called for this turn, which may also belong to a write. */
    public boolean wasAlerted() {
        return wasAlerted;
    }

    private void alerted() {
        isAlerted = true;
        node.alert();
    }

    /** The handshake with such a member causes a turn, and so does any message from it. */
    private boolean isAnyoneBack() {
        List<String> leftOut = absent;
        return !leftOut.isEmpty() && !node.unreachable().containsAll(leftOut);
    }

    /** This group has carried a heartbeat of another host. Any thread. */
    public void hostHeard(Message heartbeat) {
        host.heard(heartbeat.getFrom(), heartbeat.getSleepList());
    }

    /** The loop has been given this message of a peer. Any thread. */
    public void received(Message message) {
        if (message.getType() == MessageType.MSG_HEARTBEAT
                && message.getContext().isEmpty()) {
            latestHeartbeat = message;
        }
        if (isAsleep() && RunLoop.mayDefer(message)) {
            node.alert(); // The loop lets some messages wait for the next tick, which may be far away.
        }
    }

    /** The member's process, or its node, has ended. Any thread. */
    public void gone(String memberId) {
        Sleeper now = sleeper;
        if (now != null && now.partners.contains(memberId)) {
            isPartnerGone = true;
            node.alert();
        }
    }

    /** Adds this leader's offer to a heartbeat. */
    public Message withOffer(Message heartbeat) {
        Sleeper now = sleeper;
        return now == null || !heartbeat.getContext().isEmpty()
                ? heartbeat
                : heartbeat.toBuilder()
                        .setSleepOffer(SleepOffer.newBuilder()
                                .setToken(now.token)
                                .setBeatNanos(owner.pace().beatNanos()))
                        .build();
    }

    /** Before the events of a turn, so that they meet a node that knows whom its host has heard, and whom not. */
    public void beforeEvents(RawNode core) {
        Sleeper now = sleeper;
        if (now == null || !now.isAsleep) {
            return;
        }
        long nanos = node.nanoTime();
        wasAlerted = isAlerted;
        if (!wasAlerted && !isPartnerGone && nanos - lookedNanos < owner.pace().tickNanos()) {
            return; // A write takes several turns, and the host has news only once a tick.
        }
        if (wasAlerted) {
            isAlerted = false;
        }
        lookedNanos = nanos;
        List<String> silent = host.silentPartners(now);
        for (String partner : now.partners) {
            if (!isPartnerGone && !silent.contains(partner)) {
                node.heard(core, partner);
            }
        }
        if (isPartnerGone || !host.isVouchedFor(now)) {
            wake(core);
        }
    }

    /** At the end of each turn. An offer needs a heartbeat, so it is made only in a turn with a tick. */
    public void afterEvents(RawNode core, boolean hasTicked) {
        Sleeper now = sleeper;
        Rest before = rest;
        if (now != null) {
            goOn(core, now, before != null && before.term == core.term());
        } else if (before == null || before.term != core.term() || before.lastIndex != core.lastIndex()) {
            rest = new Rest(core.term(), core.lastIndex(), node.nanoTime());
        } else if (core.role() != RaftRole.LEADER) {
            answer(core);
        } else if (hasTicked
                && node.nanoTime() - before.sinceNanos >= owner.pace().timeoutNanos()) {
            offer(core);
        }
    }

    private void goOn(RawNode core, Sleeper now, boolean isSameTerm) {
        boolean wasCalm = isCalm;
        isCalm = isCalm(core, absent);
        if (wasCalm && !isCalm) {
            disturbedNanos = node.nanoTime();
        }
        boolean isOffered = core.role() == RaftRole.LEADER ? !core.isTransferring() : offeredToken(core) == now.token;
        boolean hasReason = isCalm
                ? isAnyoneBack() || !node.maySleep(core, absent)
                : node.nanoTime() - disturbedNanos >= owner.pace().graceNanos();
        if (!isSameTerm || !isOffered || isPartnerGone || hasReason) {
            wake(core);
        } else if (isCalm && !now.isAsleep && host.fallAsleep(now)) {
            fallAsleep(core, now);
        } else if (!now.isAsleep && core.role() == RaftRole.LEADER && !absent.containsAll(node.unreachable())) {
            wake(core); // The next offer leaves out the member that has gone since.
        }
    }

    private static boolean isCalm(RawNode core, List<String> leftOut) {
        return core.isAtRest(leftOut) && core.appliedIndex() == core.lastIndex();
    }

    private void offer(RawNode core) {
        List<String> leftOut = node.unreachable();
        if (owner.pace().beatNanos() > 0 && isCalm(core, leftOut) && node.maySleep(core, leftOut)) {
            List<String> followers = core.progress().keySet().stream()
                    .filter(id -> !id.equals(core.leaderId()) && !leftOut.contains(id))
                    .toList();
            begin(core, new Sleeper(host.newNumber(), followers, owner), leftOut);
        }
    }

    private void answer(RawNode core) {
        Message latest = latestHeartbeat;
        long token = offeredToken(core);
        boolean hasSameLog = latest != null && latest.getCommit() == core.lastIndex();
        if (token != 0 && hasSameLog && isCalm(core, List.of()) && node.maySleep(core, List.of())) {
            begin(core, new Sleeper(token, List.of(core.leaderId()), owner), List.of());
        }
    }

    /** The token in the leader's latest heartbeat, or 0. Hosts whose groups have different paces might take each other for silent. */
    private long offeredToken(RawNode core) {
        Message latest = latestHeartbeat;
        return latest != null
                        && latest.getSleepOffer().getBeatNanos() == owner.pace().beatNanos()
                        && latest.getFrom().equals(core.leaderId())
                        && latest.getTerm() == core.term()
                ? latest.getSleepOffer().getToken()
                : 0;
    }

    private void begin(RawNode core, Sleeper next, List<String> leftOut) {
        if (host.add(next)) {
            isPartnerGone = false;
            isCalm = true;
            disturbedNanos = node.nanoTime() - owner.pace().graceNanos();
            absent = leftOut;
            sleeper = next;
            if (core.role() != RaftRole.LEADER) {
                host.list(next);
            }
        }
    }

    private void fallAsleep(RawNode core, Sleeper now) {
        if (core.role() == RaftRole.LEADER) {
            host.list(now);
        }
        core.fallAsleep();
        core.reportSilent(absent);
        node.changed(true);
    }

    /** Ends the sleep, or withdraws the offer or the agreement. The next sleep needs a new offer. */
    private void wake(RawNode core) {
        Sleeper now = sleeper;
        if (now == null) {
            return;
        }
        List<String> silent = now.isAsleep ? host.silentPartners(now) : List.of();
        List<String> missing = Stream.concat(silent.stream(), absent.stream()).toList();
        end();
        if (!silent.isEmpty()) {
            core.reportSilent(missing);
            if (silent.contains(core.leaderId())) {
                node.leaderIsSilent(core, core.leaderId());
            }
            node.alert(); // The role or the leader may have changed, and this turn may be too far on to show that.
        }
    }

    /** Also when the node stops. */
    public void end() {
        Sleeper now = sleeper;
        if (now != null) {
            sleeper = null;
            latestHeartbeat = null;
            rest = null;
            absent = List.of();
            host.remove(now);
            if (now.isAsleep) {
                node.changed(false);
            }
        }
    }
}
