package io.reactorraft.server.api;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.Leadership;
import io.reactorraft.Member;
import io.reactorraft.Peer;
import io.reactorraft.RaftStatus;
import io.reactorraft.RaftVersion;
import io.reactorraft.Role;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.Lifetime;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.Cause;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Settings;
import io.reactorraft.server.backup.Predecessor;
import io.reactorraft.server.store.WatchEvent;
import io.reactorraft.server.text.EnumNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds the JSON responses, which are the same over HTTP and RSocket. Fields are only ever added. */
public final class Documents {

    /** An {@link Alarm} has only its message. */
    private static final Pattern COMPARED_INDEX = Pattern.compile(" at index (\\d+)");

    private Documents() {}

    public static ObjectNode put(Result result) {
        return Json.object()
                .put("revision", result.getRevision())
                .put("term", result.getTerm())
                .put("index", result.getIndex());
    }

    public static ObjectNode deleted(Result result) {
        return Json.object().put("revision", result.getRevision()).put("deleted", result.getDeleted());
    }

    public static ObjectNode transaction(Result result) {
        return put(result).put("deleted", result.getDeleted());
    }

    public static ObjectNode compacted(long revision) {
        return Json.object().put("compactedRevision", revision);
    }

    /** An entry, with its lifetime. */
    public static ObjectNode entry(ByteString key, Versioned value) {
        return withLifetime(entry(key, value, value.revision()), value.lifetime());
    }

    /** An entry, whose value is binary, and so base64 in JSON; null where it was deleted. */
    private static ObjectNode entry(ByteString key, @Nullable Versioned value, long revision) {
        return Json.object()
                .put("key", key.toStringUtf8())
                .put("value", value == null ? null : value.value().toByteArray())
                .put("revision", revision);
    }

    /** Adds the deadline or the session, if there is a lifetime. */
    public static ObjectNode withLifetime(ObjectNode entry, @Nullable Lifetime lifetime) {
        if (lifetime == null) {
            return entry;
        }
        return lifetime.hasDeadline()
                ? entry.put(
                        "expiresAt",
                        Instant.ofEpochMilli(lifetime.deadlineMillis()).toString())
                : entry.put("session", lifetime.session());
    }

    /** The fields {@code cause} and {@code more} are left out where they have their usual values. */
    public static ObjectNode change(WatchEvent.Changed event) {
        Change change = event.change();
        ObjectNode body = entry(change.key(), change.value(), change.revision());
        if (change.cause() != Cause.WRITTEN) {
            body.put("cause", EnumNames.of(change.cause()));
        }
        return event.more() ? body.put("more", true) : body;
    }

    /** A part of a range, as it was at a revision. */
    public static ObjectNode page(long revision, StoreView.Page page) {
        ObjectNode body = Json.object();
        body.put("revision", revision);
        ArrayNode entries = body.putArray("entries");
        for (StoreView.Entry entry : page.entries()) {
            entries.add(entry(entry.key(), entry.value()));
        }
        body.put("more", page.more());
        return body;
    }

    public static ObjectNode leadership(Leadership leadership) {
        return Json.object()
                .put("group", leadership.groupId())
                .put("term", leadership.term())
                .put("role", EnumNames.of(leadership.role()))
                .put("leader", leadership.leaderId());
    }

    /** What a client needs to choose a member. */
    public static ObjectNode cluster(Replica replica, Leadership leadership) {
        ObjectNode body = Json.object()
                .put("clusterId", replica.clusterId())
                .put("id", replica.node().id())
                .put("leader", leadership.leaderId())
                .put("term", leadership.term())
                .put("history", replica.node().membership().historyId())
                .put("generation", replica.node().membership().generation())
                .put("batches", true)
                .put("watchBatches", true)
                .put("storeFull", replica.isStoreFull());
        ArrayNode members = body.putArray("members");
        for (Peer peer : replica.node().status().peers()) {
            Member member = peer.member();
            if (member.tags().containsKey(Predecessor.NAME_TAG)) {
                body.put("restoredFrom", member.tags().get(Predecessor.NAME_TAG))
                        .put("restoredFromHistory", member.tags().get(Predecessor.HISTORY_TAG));
            }
            members.addObject()
                    .put("id", member.id())
                    .put("rsocket", member.tags().get("rsocket"))
                    .put("voter", !member.learner());
        }
        return body;
    }

    /** A session that was opened or confirmed, or has ended. */
    public static ObjectNode session(long session) {
        return Json.object().put("session", session);
    }

    /** The number of a grant. */
    public static ObjectNode fence(long fence) {
        return Json.object().put("fence", fence);
    }

    /** A request for a lock that is over. */
    public static ObjectNode request(ClientSessions.Request request) {
        return Json.object().put("session", request.session()).put("request", request.number());
    }

    /** Who has a lock, and who waits for it. */
    public static ObjectNode holder(ClientSessions.Holder holder) {
        ObjectNode body = Json.object().put("fence", holder.fence());
        owner(body, holder.owner());
        ArrayNode waiting = body.putArray("waiting");
        holder.waiting().forEach(owner -> owner(waiting.addObject(), owner));
        return body.put("waitingCount", holder.waitingCount());
    }

    private static void owner(ObjectNode body, ClientSessions.Owner owner) {
        body.put("client", owner.client()).put("session", owner.session()).put("request", owner.request());
    }

    public static ObjectNode snapshot(SnapshotMeta snapshot) {
        return Json.object()
                .put("index", snapshot.index())
                .put("bytes", snapshot.bytes())
                .put("term", snapshot.term());
    }

    /**
     * Who belongs to the cluster.
     *
     * @param dataId by which data directory this member is known; empty: none yet
     * @param peers tell the priorities, as far as they are known
     */
    public static ObjectNode members(List<Member> members, UnaryOperator<String> dataId, List<Peer> peers) {
        ObjectNode body = Json.object();
        ArrayNode all = body.putArray("members");
        for (Member member : members) {
            ObjectNode each = all.addObject();
            each.put("id", member.id());
            each.put("address", member.address());
            each.put("http", member.tags().get("http"));
            each.put("learner", member.learner());
            each.put("voter", !member.learner());
            String known = dataId.apply(member.id());
            each.put("dataId", known.isEmpty() ? null : known);
            for (Peer peer : peers) {
                Peer.Succession succession = peer.succession();
                if (succession != null && peer.member().id().equals(member.id())) {
                    each.put("leaderPriority", succession.priority());
                }
            }
        }
        return body;
    }

    /** What the store depends on, and whether the group has lease reads. */
    public static ObjectNode settings(Operations.ClusterSettings all) {
        Settings settings = all.store();
        return Json.object()
                .put("version", settings.getVersion())
                .put("quota", settings.getQuotaBytes())
                .put("history", settings.getHistory())
                .put("idempotencyWindow", text(Duration.ofMillis(settings.getIdempotencyWindowMillis())))
                .put("leaseReads", all.leaseReads());
    }

    /** As settings and flags are written: {@code 10m}, {@code 90s}. */
    private static String text(Duration duration) {
        if (duration.toMillis() % 1_000 != 0) {
            return duration.toMillis() + "ms";
        }
        return duration.toSeconds() % 60 == 0 ? duration.toMinutes() + "m" : duration.toSeconds() + "s";
    }

    /**
     * The node at this moment, as it sees itself and its peers.
     *
     * @param withMessages whether the caller may read the messages of alarms, which can quote any error and so any key
     */
    public static ObjectNode status(Replica replica, String version, boolean withMessages) {
        RaftStatus status = replica.node().status();
        ObjectNode body = Json.object();
        body.put("id", replica.node().id());
        body.put("clusterId", replica.clusterId());
        body.put("version", version);
        body.put("commit", RaftVersion.commit());
        body.put("term", status.leadership().term());
        body.put("role", EnumNames.of(status.leadership().role()));
        body.put("leader", status.leadership().leaderId());
        body.put("commitIndex", status.commitIndex());
        body.put("appliedIndex", status.appliedIndex());
        body.put("lastIndex", status.lastIndex());
        body.put("lastTerm", status.lastTerm());
        body.put("firstIndex", status.firstIndex());
        body.put("revision", replica.store().revision());
        body.put("compactedRevision", replica.store().compactedRevision());
        timers(body, status.timers());
        ArrayNode alarms = body.putArray("alarms");
        for (Alarm alarm : status.alarms()) {
            alarms.addObject()
                    .put("kind", EnumNames.of(alarm.kind()))
                    .put("node", replica.node().id())
                    .put("message", alarm.message());
        }
        serverAlarms(alarms, replica);
        if (!withMessages) {
            alarms.forEach(
                    alarm -> ((ObjectNode) alarm).put("message", "a token without prefixes can read the details"));
        }
        ArrayNode members = body.putArray("members");
        boolean leads = status.leadership().role() == Role.LEADER;
        status.peers().forEach(peer -> member(members.addObject(), peer, leads));
        rules(body.putObject("rules"), status.rules());
        ArrayNode parts = body.putArray("parts");
        status.parts().forEach(part -> part(parts.addObject(), part));
        ArrayNode catchUps = body.putArray("catchUps");
        status.catchUps().forEach(catchUp -> catchUp(catchUps.addObject(), catchUp));
        return body;
    }

    private static void catchUp(ObjectNode body, RaftStatus.CatchUp catchUp) {
        body.put("member", catchUp.memberId())
                .put("phase", EnumNames.of(catchUp.phase()))
                .put("bytes", catchUp.bytes())
                .put("expectedBytes", catchUp.expectedBytes())
                .put("bytesPerSecond", catchUp.bytesPerSecond())
                .put("durationMillis", catchUp.duration().toMillis());
    }

    private static void timers(ObjectNode body, RaftStatus.@Nullable Timers timers) {
        if (timers != null) {
            body.put("electionInMillis", timers.election().toMillis());
            body.put("heartbeatInMillis", millis(timers.heartbeat()));
        }
    }

    private static void rules(ObjectNode body, RaftStatus.Rules rules) {
        body.put("version", rules.version()).put("latestVersion", rules.latestVersion());
        ArrayNode missing = body.putArray("heldUpBy");
        rules.heldUpBy().forEach(missing::add);
    }

    /** Version 0: the group does not have the part yet. */
    private static void part(ObjectNode body, RaftStatus.Part part) {
        body.put("name", part.name()).put("version", part.version());
        ArrayNode missing = body.putArray("heldUpBy");
        part.heldUpBy().forEach(missing::add);
    }

    private static void serverAlarms(ArrayNode alarms, Replica replica) {
        for (ServerAlarm alarm : ServerAlarm.values()) {
            String message = alarm.message(replica);
            if (message != null) {
                ObjectNode shown = alarms.addObject()
                        .put("kind", EnumNames.of(alarm))
                        .put("node", replica.node().id())
                        .put("message", message);
                Matcher index = COMPARED_INDEX.matcher(message);
                if (alarm == ServerAlarm.DIVERGENCE && index.find()) {
                    shown.put("index", Long.parseLong(index.group(1)));
                }
            }
        }
    }

    /** Only a leader knows how far its peers are, and who of them is alive; elsewhere that is null, not a guess. */
    private static void member(ObjectNode body, Peer peer, boolean leads) {
        Peer.Progress progress = peer.progress();
        body.put("id", peer.member().id());
        body.put("address", peer.member().address());
        body.put("http", peer.member().tags().get("http"));
        body.put("rsocket", peer.member().tags().get("rsocket"));
        body.put("voter", !peer.member().learner());
        body.put("match", progress == null ? null : progress.match());
        body.put("state", progress == null ? null : progress.state());
        body.put("active", leads ? peer.active() : null);
        body.put("silentMillis", millis(peer.silence()));
        contact(body, peer.contact());
        standing(body, peer.standing());
        Peer.Succession succession = peer.succession();
        if (succession != null) {
            body.put("leaderPriority", succession.priority());
            body.put("cannotLead", succession.obstacle());
        }
    }

    /** How this node reaches the member; nothing of itself. */
    private static void contact(ObjectNode body, Peer.@Nullable Contact contact) {
        if (contact != null) {
            body.put("reachable", contact.reachable());
            body.put("since", contact.since().toString());
            body.put("lastFailure", contact.lastFailure());
            body.put("lastFailureAt", Objects.toString(contact.lastFailureAt(), null));
            body.put(
                    "roundTripMicros",
                    contact.roundTrip() == null ? null : contact.roundTrip().toNanos() / 1_000);
            body.put("clockSkewMillis", millis(contact.clockSkew()));
        }
    }

    /** Where the member says that it stands. */
    private static void standing(ObjectNode body, Peer.@Nullable Standing standing) {
        if (standing != null) {
            body.put("role", EnumNames.of(standing.role()));
            body.put("term", standing.term());
            body.put("votedFor", standing.votedFor());
            body.put("leader", standing.leaderId());
        }
    }

    private static @Nullable Long millis(@Nullable Duration duration) {
        return duration == null ? null : duration.toMillis();
    }
}
