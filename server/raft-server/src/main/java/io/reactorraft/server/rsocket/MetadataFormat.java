package io.reactorraft.server.rsocket;

import io.netty.buffer.ByteBuf;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.trace.TraceParent;
import io.rsocket.metadata.CompositeMetadata;
import io.rsocket.metadata.MimeTypeMetadataCodec;
import io.rsocket.metadata.RoutingMetadata;
import io.rsocket.metadata.WellKnownMimeType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The format in which a client sends its route: among other metadata, alone, or as plain text. Spring does all three.
 */
enum MetadataFormat {
    /** Of {@code message/x.rsocket.composite-metadata.v0}, and of clients that do not say. */
    COMPOSITE,
    /** Of {@code message/x.rsocket.routing.v0}. */
    ROUTING,
    /** Of {@code text/plain}. */
    TEXT;

    private static final String AUTHENTICATION = WellKnownMimeType.MESSAGE_RSOCKET_AUTHENTICATION.getString();

    /**
     * The decoded metadata of a request.
     *
     * @param dataType the media type of this request's data; null: as the connection was set up
     * @param token of the one who asks; null: as the connection was set up
     * @param traces each {@code traceparent}; more than one is as good as none
     */
    record Metadata(
            String route,
            @Nullable String dataType,
            @Nullable String token,
            List<String> traces) {}

    static MetadataFormat of(String mimeType) {
        if (mimeType.equals(WellKnownMimeType.MESSAGE_RSOCKET_ROUTING.getString())) {
            return ROUTING;
        }
        return mimeType.startsWith("text/") ? TEXT : COMPOSITE;
    }

    /** Reads a request's metadata, which must have a route. */
    Metadata read(ByteBuf metadata) {
        try {
            return switch (this) {
                case COMPOSITE -> composite(metadata);
                case ROUTING -> new Metadata(first(metadata), null, null, List.of());
                case TEXT -> new Metadata(metadata.toString(StandardCharsets.UTF_8), null, null, List.of());
            };
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException garbled) {
            throw Problem.invalid("route", "the metadata is not what the connection was set up for: " + this);
        }
    }

    /** The token in the metadata of a connection's setup, which need not have any; null: none. */
    @Nullable
    String token(ByteBuf setupMetadata) {
        if (this != COMPOSITE) {
            return null;
        }
        try {
            String token = null;
            for (CompositeMetadata.Entry entry : new CompositeMetadata(setupMetadata, false)) {
                token = AUTHENTICATION.equals(entry.getMimeType()) ? ClientAccess.bearer(entry.getContent()) : token;
            }
            return token;
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException other) {
            return null; // nothing else in there concerns us
        }
    }

    private static Metadata composite(ByteBuf metadata) {
        String route = null;
        String dataType = null;
        String token = null;
        List<String> traces = new ArrayList<>();
        for (CompositeMetadata.Entry entry : new CompositeMetadata(metadata, false)) {
            String type = entry.getMimeType();
            if (WellKnownMimeType.MESSAGE_RSOCKET_ROUTING.getString().equals(type)) {
                route = first(entry.getContent());
            } else if (WellKnownMimeType.MESSAGE_RSOCKET_MIMETYPE.getString().equals(type)) {
                List<String> types = MimeTypeMetadataCodec.decode(entry.getContent());
                dataType = types.isEmpty() ? null : types.get(0);
            } else if (AUTHENTICATION.equals(type)) {
                token = ClientAccess.bearer(entry.getContent());
            } else if (TraceParent.NAME.equals(type)) {
                traces.add(entry.getContent().toString(StandardCharsets.UTF_8));
            }
        }
        if (route == null) {
            throw Problem.invalid("route", "the request has no route in its composite metadata");
        }
        return new Metadata(route, dataType, token, traces);
    }

    private static String first(ByteBuf routes) {
        Iterator<String> all = new RoutingMetadata(routes).iterator();
        return all.hasNext() ? all.next() : "";
    }
}
