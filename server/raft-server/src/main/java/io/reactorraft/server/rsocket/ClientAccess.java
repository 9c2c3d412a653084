package io.reactorraft.server.rsocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.reactorraft.server.access.ClientCredentials;
import io.reactorraft.server.access.Permit;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.Reach;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.api.Problem;
import io.rsocket.ConnectionSetupPayload;
import io.rsocket.metadata.AuthMetadataCodec;
import io.rsocket.metadata.WellKnownAuthType;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and authorizes the client of one connection. A bearer token stands in the metadata of its SETUP frame,
 * or in that of a request, which then counts for that request alone.
 */
record ClientAccess(
        PortAccess portAccess, Channel channel, @Nullable String setupToken) {

    /** Of a new connection; a {@link Problem} where it shows a token that nobody knows. */
    static ClientAccess of(
            PortAccess portAccess, Channel channel, ConnectionSetupPayload setup, MetadataFormat format) {
        String token = setup.hasMetadata() ? format.token(setup.sliceMetadata()) : null;
        if (token != null) {
            portAccess.identify(PortAccess.credentials(channel, token), "a connection");
        }
        return new ClientAccess(portAccess, channel, token);
    }

    /** Whether the connection itself says who its client is. If not, each request has to. */
    boolean isKnown() {
        return portAccess.knows(credentials(null));
    }

    /** Refuses the request where its sender may not make it. */
    Permit admit(String route, Role needed, Reach reach, @Nullable String token) {
        return portAccess.admit(credentials(token), needed, reach, route);
    }

    private ClientCredentials credentials(@Nullable String token) {
        return PortAccess.credentials(channel, token == null ? setupToken : token);
    }

    /** The token in an entry of {@code message/x.rsocket.authentication.v0}; one of another kind is nobody's. */
    static String bearer(ByteBuf authentication) {
        ByteBuf content = authentication.slice();
        boolean isBearer = content.isReadable()
                && AuthMetadataCodec.isWellKnownAuthType(content)
                && AuthMetadataCodec.readWellKnownAuthType(content) == WellKnownAuthType.BEARER;
        return isBearer ? content.toString(StandardCharsets.UTF_8) : "";
    }
}
