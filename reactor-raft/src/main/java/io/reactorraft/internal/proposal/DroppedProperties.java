package io.reactorraft.internal.proposal;

import io.reactorraft.Alarm;
import io.reactorraft.internal.proposal.PeerPrograms.Contact;
import io.reactorraft.internal.proposal.PeerPrograms.Release;
import io.reactorraft.internal.proposal.TrialReads.Finding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises {@code PROPERTY_DROPPED}: one alarm for each release that has dropped properties of this node's commands. It lasts while a member
 * runs that release. The log keeps the warning.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class DroppedProperties {
    private static final Logger LOG = LoggerFactory.getLogger(DroppedProperties.class);

    private final String logPrefix;
    private final PeerPrograms programs;
    private final Map<Release, Set<String>> dropped = new LinkedHashMap<>();
    private List<Alarm> alarms = List.of();

    DroppedProperties(String logPrefix, PeerPrograms programs) {
        this.logPrefix = logPrefix;
        this.programs = programs;
    }

    /** A command is proposed although this member drops some of it. */
    void add(Finding finding) {
        Set<String> properties = dropped.computeIfAbsent(finding.release(), release -> new TreeSet<>());
        boolean isNews = false;
        for (String property : finding.dropped()) {
            isNews |= properties.size() < CommandReader.MAX_NAMED_PROPERTIES && properties.add(property);
        }
        if (isNews) {
            LOG.warn("{} {}", logPrefix, message(List.of(finding.memberId()), properties));
            renew();
        }
    }

    /** Names the members that run those releases now. */
    void renew() {
        if (dropped.isEmpty()) {
            return;
        }
        List<Contact> others = programs.others();
        dropped.keySet().removeIf(release -> others.stream().noneMatch(other -> release.equals(other.release())));
        List<Alarm> now = new ArrayList<>();
        dropped.forEach((release, properties) -> {
            List<String> ids = others.stream()
                    .filter(other -> release.equals(other.release()))
                    .map(other -> other.id)
                    .toList();
            now.add(new Alarm(Alarm.Kind.PROPERTY_DROPPED, message(ids, properties)));
        });
        alarms = List.copyOf(now);
    }

    private static String message(List<String> ids, Set<String> properties) {
        return "has proposed commands with properties that another release of the application drops: "
                + String.join(", ", properties)
                + ". These members run that release, so their state may lack the values: "
                + String.join(", ", ids) + ". A strict codec would refuse such commands";
    }

    List<Alarm> alarms() {
        return alarms;
    }
}
