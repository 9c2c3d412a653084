package io.reactorraft.client.internal.servers;

import io.reactorraft.client.internal.connection.Failure;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a client from using two clusters, which would each grant the same lock. So the first cluster that answers is
 * the client's cluster, until an operator restores it or forces it to begin anew. On the client's loop.
 */
final class OwnCluster {

    private static final Logger LOG = LoggerFactory.getLogger(OwnCluster.class);

    private @Nullable History own;
    private @Nullable History left;
    private int era;

    /**
     * Throws a {@link Failure} unless the client may use a server with this history.
     *
     * @param mayBeRestored whether a restored cluster counts here. A copy for tests names the same predecessor as a replacement does
     * @return the era, which rises whenever the cluster may have lost what the client has seen
     */
    int admit(History told, boolean mayBeRestored) {
        if ("".equals(told.id())) {
            throw Failure.unreachable("the server has not joined a cluster yet, or is still reading its log");
        }
        History known = own;
        if (known == null) {
            own = told;
        } else if (told.isSameAs(known)) {
            compareGenerations(known, told);
        } else if (told.succeeds(known) && !told.isSameAs(left)) {
            if (!mayBeRestored) {
                throw Failure.unreachable("the server belongs to the restored cluster " + told.describe()
                        + ", which counts only at a given address, and once the former cluster stays away");
            }
            left = known;
            goOnWith(told, "was restored from a backup");
        } else {
            throw Failure.foreign("the server belongs to the cluster " + told.describe() + ", and this client to "
                    + known.describe() + ": correct the addresses, or restart the application to change the cluster");
        }
        return era;
    }

    private void compareGenerations(History known, History told) {

        if (told.generation() < known.generation()) {
            throw Failure.unreachable("the server is of generation " + told.generation()
                    + ", and the cluster was forced into generation " + known.generation());
        }
        if (told.generation() > known.generation()) {
            goOnWith(told, "was forced to begin anew");
        }
    }

    private void goOnWith(History next, String why) {
        LOG.warn(
                "The client goes on with the cluster {}, which {}. Its session and its watches of keys end.",
                next.describe(),
                why);
        own = next;
        era++;
    }

    /** Takes in the latest report of the present server. */
    void follow(History told) {
        own = told;
    }
}
