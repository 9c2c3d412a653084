package io.reactorraft.server.cli.remote;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;

/**
 * Explains the refusal of a member that runs an earlier release. Such a member knows neither new paths nor new
 * parameters, and its own message would read like a mistake of the user.
 */
public final class EarlierRelease {

    private EarlierRelease() {}

    /**
     * As {@link Endpoints#send}, for a request to which no member of this release answers {@code not-found}.
     *
     * @param feature what an earlier release lacks, for the message
     */
    public static byte[] send(Endpoints endpoints, Endpoints.Request request, String feature) {
        try {
            return endpoints.send(request).body();
        } catch (RequestFailedException failed) {
            boolean unknownParameter = failed.problem().equals("invalid")
                    && String.valueOf(failed.getMessage()).matches("(\\w+): the parameter '\\1' is not known here.*");
            if (unknownParameter || failed.problem().equals("not-found")) {
                throw new RequestFailedException(
                        ExitCode.REFUSED,
                        endpoints.current() + ": this member runs an earlier release, which does not know " + feature
                                + "; upgrade all members");
            }
            throw failed;
        }
    }
}
