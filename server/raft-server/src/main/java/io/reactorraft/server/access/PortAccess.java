package io.reactorraft.server.access;

import io.netty.channel.Channel;
import io.reactorraft.rsocket.internal.tls.TlsFailure;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.text.EnumNames;
import io.reactorraft.server.text.SettingText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;

/**
 * One port for clients: encrypts its channels, and lets callers in. Those it refuses learn nothing that would help them to guess;
 * the log and a counter say why. Any thread.
 */
public final class PortAccess {

    private static final Logger LOG = LoggerFactory.getLogger(PortAccess.class);

    private static final int MAX_SHOWN_NAME = 120;

    private final String port;
    private final @Nullable ServerTls tls;
    private final Access access;

    PortAccess(String port, @Nullable ServerTls tls, Access access) {
        this.port = port;
        this.tls = tls;
        this.access = access;
    }

    /** Encrypts a new channel where there is a certificate. Called on its event loop, before anything is read. */
    public void guard(Channel channel) {
        if (tls != null) {
            tls.guard(channel, error -> access.refused(port, "tls", channel.remoteAddress(), TlsFailure.reason(error)));
        }
    }

    /** A request of this channel was cut off since its head did not arrive. */
    public void dawdled(Channel channel) {
        access.refused(port, "slow", channel.remoteAddress(), "it did not send the headers of its request in time");
    }

    public static ClientCredentials credentials(Channel channel, @Nullable String token) {
        return new ClientCredentials(token, ServerTls.client(channel), channel.remoteAddress());
    }

    /**
     * Lets a request into its route, or throws a {@link Problem}.
     *
     * @param asked for the log
     */
    public Permit admit(ClientCredentials claim, Role needed, Reach reach, String asked) {
        Caller caller = identify(claim, asked);
        Permit permit = new Permit(this, claim, asked, caller);
        if (reach == Reach.EVERYTHING || !caller.role().allows(needed)) {
            permit.require(needed, Rights.EVERYTHING);
        }
        return permit;
    }

    /** Counts and logs that the caller lacks a right, and returns the refusal. */
    Problem refuse(Caller caller, ClientCredentials claim, Need need, String asked) {
        String needed = EnumNames.of(need.role());
        if (!caller.role().allows(need.role())) {
            access.refused(
                    port,
                    "forbidden",
                    claim.from(),
                    caller.name() + " has " + EnumNames.of(caller.role()) + ", and needs " + needed + " for " + asked);
            return Problem.of(ProblemType.FORBIDDEN, "this caller may not do that");
        }
        String lack = " has no prefix that gives it the role " + needed + " for "
                + (need.name().isEmpty()
                        ? "everything"
                        : (need.isPrefix() ? "all that begins with '" : "'")
                                + SettingText.excerpt(need.name(), MAX_SHOWN_NAME) + "'");
        access.refused(port, "forbidden", claim.from(), caller.name() + lack + ", in " + asked);
        return Problem.of(ProblemType.FORBIDDEN, "this caller" + lack);
    }

    Flux<Long> checks() {
        return access.checks();
    }

    /** Whether callers can be told apart. */
    public boolean hasTokens() {
        return access.hasTokens();
    }

    /** Counts and logs that the caller has asked for another caller's session, and gives its answer. */
    Problem refuseSession(Caller caller, ClientCredentials claim, String session) {
        access.refused(port, "forbidden", claim.from(), caller.name() + " may not use another caller's " + session);
        return Problem.at(
                ProblemType.FORBIDDEN,
                "session",
                "another caller has opened the session: "
                        + (caller.rights().allowEverywhere(Role.WRITE)
                                ? "only the role admin may use it"
                                : "a caller with prefixes has only its own sessions"));
    }

    /** For this caller the writer has ended. So a client whose token has got another name opens a new writer, and continues. */
    Problem refuseWriter(Caller caller, ClientCredentials claim) {
        access.refused(port, "forbidden", claim.from(), caller.name() + " may not use another caller's writer");
        return Problem.at(
                ProblemType.WRITER_ENDED,
                "writer",
                "another caller has opened the writer, so nothing was changed now: open another writer");
    }

    /** Whether {@link #identify} would answer. */
    public boolean knows(ClientCredentials claim) {
        return access.known(claim) != null;
    }

    /** Who this is, whatever it may do; a {@link Problem} where nobody knows. */
    public Caller identify(ClientCredentials claim, String asked) {
        Caller caller = access.known(claim);
        if (caller == null) {
            access.refused(port, "unauthenticated", claim.from(), lacking(claim) + "; it asked for " + asked);
            throw Problem.of(ProblemType.UNAUTHENTICATED, "this needs a token, or a certificate, that is known here");
        }
        return caller;
    }

    private static String lacking(ClientCredentials claim) {
        if (claim.token() != null) {
            return "its token is not in the file of --http-tokens";
        }
        return claim.certificate() == null
                ? "it shows neither a token nor a certificate"
                : "its certificate's name '" + claim.certificate() + "' has no line in the file of --http-tokens";
    }

    static void changed(Caller caller, ClientCredentials claim, String what, String outcome) {
        LOG.info("{} by {} from {}: {}", SettingText.shown(what), caller.name(), claim.from(), outcome);
    }
}
