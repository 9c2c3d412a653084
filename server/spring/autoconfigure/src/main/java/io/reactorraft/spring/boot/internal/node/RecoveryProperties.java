package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The properties for recovering from the permanent loss of a majority of the members.
 *
 * @param forceNewCluster Surviving member that continues as a single-member cluster, as ID@LASTINDEX. Writes that only
 *     the lost members had are lost. Takes effect once, and only on the member with that id whose log ends at that
 *     index, so it can be set on all instances.
 */
@ConfigurationProperties("reactor-raft")
public record RecoveryProperties(@Nullable String forceNewCluster) {
    public static final String FORCE = "reactor-raft.force-new-cluster";

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryProperties.class);
    private static final Pattern SURVIVOR = Pattern.compile("[\"']?([^\\s\"']+?)\\s*@\\s*(\\d{1,18})[\"']?");

    public void applyTo(RaftNodeBuilder<?, ?> builder) {
        if (forceNewCluster == null || forceNewCluster.isBlank()) {
            return;
        }
        Matcher asked = SURVIVOR.matcher(forceNewCluster.strip());
        if (!asked.matches()) {
            throw InvalidRaftPropertyException.of(
                    FORCE,
                    "'" + forceNewCluster + "' is not ID@LASTINDEX",
                    "Set it to the id of the survivor and the end of its log, for instance n1@4711. The survivor's log and"
                            + " GET /actuator/raft show that index.");
        }
        builder.forceNewCluster(asked.group(1), Long.parseLong(asked.group(2)), LOG::warn);
    }
}
