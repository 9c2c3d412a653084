package io.reactorraft.internal.sleep;

import io.reactorraft.RaftConfig;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SleepOffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node of a host sleeps, and when it wakes.
 *
 * <pre>
 *   1. A leader that has been idle for two election timeouts offers a token in its heartbeats.
 *   2. A follower that is idle too, with the same term and log, has its host list the token.
 *   3. Once the hosts of all followers list the token, the leader lists it, and sleeps.
 *   4. Once the leader's host lists the token, the followers sleep.
 * </pre>
 *
 * <p>A node sleeps only while all of that holds, and while it hears those hosts. A node that wakes takes the token from its list, which
 * wakes the others if no message of Raft has done so. A member that is down or has no host lists nothing, so its group stays awake.
 *
 * <p><b>Threads.</b> Loop only, but for the methods that say otherwise.
 */
public final class GroupSleep {
    /** A leader offers sleep once it has been at rest for so many election timeouts. */
    static final int IDLE_TIMEOUTS = 2;

    private final HostHeartbeat host;
    private final Node node;
    private final Sleeper.Owner owner;
    private volatile @Nullable Sleeper sleeper;
    private volatile @Nullable Message latestHeartbeat;
    private volatile boolean isPartnerGone;
    private @Nullable Rest rest;

    /** What sleep needs of the rest of the node. */
    public interface Node {
        /** Whether nothing outside of the core needs the heartbeats of this group. */
        boolean maySleep(RawNode core);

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

    /** The state in which the core has been at rest, and since when. */
    private record Rest(long term, long lastIndex, long sinceNanos) {}

    public GroupSleep(HostHeartbeat host, RaftConfig config, Node node) {
        this.host = host;
        this.node = node;
        this.owner = new Sleeper.Owner(Pace.of(config), node::send, node::needsTick, node::alert);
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

    /** This group has carried a heartbeat of another host. Any thread. */
    public void hostHeard(Message heartbeat) {
        host.heard(heartbeat.getFrom(), heartbeat.getSleepList());
    }

    /** The loop has been given this message of a peer. Any thread. */
    public void received(Message message) {
        if (message.getType() == MessageType.MSG_HEARTBEAT) {
            latestHeartbeat = message;
        }
        if (isAsleep()) {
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
        List<String> silent = host.silentPartners(now);
        now.partners.stream()
                .filter(partner -> hears(partner) && !silent.contains(partner))
                .forEach(partner -> node.heard(core, partner));
        if (isPartnerGone || !host.isVouchedFor(now)) {
            wake(core);
        }
    }

    /** At the end of each turn. */
    public void afterEvents(RawNode core) {
        Rest before = rest;
        boolean isAtRest = core.isAtRest() && owner.pace().beatNanos() > 0;
        if (!isAtRest || before == null || before.term != core.term() || before.lastIndex != core.lastIndex()) {
            wake(core);
            rest = isAtRest ? new Rest(core.term(), core.lastIndex(), node.nanoTime()) : null;
            return;
        }
        Sleeper now = sleeper;
        boolean leads = core.role() == RaftRole.LEADER;
        if (now == null) {
            begin(core, leads ? offer(core, before) : answer(core));
        } else if (isPartnerGone || !node.maySleep(core) || (!leads && offeredToken(core) != now.token)) {
            wake(core);
        } else if (!now.isAsleep && host.fallAsleep(now)) {
            fallAsleep(core, now);
        }
    }

    private @Nullable Sleeper offer(RawNode core, Rest since) {
        long idleNanos = node.nanoTime() - since.sinceNanos;
        if (idleNanos < IDLE_TIMEOUTS * owner.pace().timeoutNanos() || !node.maySleep(core)) {
            return null;
        }
        List<String> followers = core.progress().keySet().stream()
                .filter(id -> !id.equals(core.leaderId()))
                .toList();
        return new Sleeper(host.newNumber(), followers, owner);
    }

    private @Nullable Sleeper answer(RawNode core) {
        long token = offeredToken(core);
        return token != 0 && node.maySleep(core) ? new Sleeper(token, List.of(core.leaderId()), owner) : null;
    }

    /** The token in the leader's latest heartbeat, or 0. Hosts whose groups have different paces might take each other for silent. */
    private long offeredToken(RawNode core) {
        Message latest = latestHeartbeat;
        return latest != null
                        && latest.getSleepOffer().getBeatNanos() == owner.pace().beatNanos()
                        && latest.getFrom().equals(core.leaderId())
                        && latest.getTerm() == core.term()
                        && latest.getCommit() == core.lastIndex()
                ? latest.getSleepOffer().getToken()
                : 0;
    }

    private void begin(RawNode core, @Nullable Sleeper next) {
        if (next != null && host.add(next)) {
            isPartnerGone = false;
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
        node.changed(true);
    }

    /** Ends the sleep, or withdraws the offer or the agreement. The next sleep needs a new offer. */
    private void wake(RawNode core) {
        Sleeper now = sleeper;
        if (now == null) {
            return;
        }
        List<String> silent = now.isAsleep ? host.silentPartners(now) : List.of();
        end();
        if (!silent.isEmpty()) {
            core.reportSilent(silent);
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
            host.remove(now);
            if (now.isAsleep) {
                node.changed(false);
            }
        }
    }
}
