package io.reactorraft.server.access;

import io.reactorraft.rsocket.internal.tls.Reloaded;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the token file at the start, and after each change. A fault refuses the start. Later, the valid lines count whatever else is wrong,
 * because a mistake in one line must not keep a revoked token alive. {@link Reloaded} makes one call at a time.
 */
final class TokenFile implements Reloaded.Source<Tokens> {
    private static final Logger LOG = LoggerFactory.getLogger(Access.class);

    /** A file of another kind has a fault in every line. */
    private static final int MAX_LOGGED_FAULTS = 10;

    private final Path file;
    private final boolean acceptsCertificates;

    private @Nullable Object faultyVersion;

    TokenFile(Path file, boolean acceptsCertificates) {
        this.file = file;
        this.acceptsCertificates = acceptsCertificates;
    }

    /** Neither corrected permissions nor the end of a read error change the time or the size of a file. */
    @Override
    public Object version() {
        return List.of(Reloaded.versionOf(List.of(file)), canBeRead());
    }

    private boolean canBeRead() {
        try (InputStream content = Files.newInputStream(file)) {
            return content.read() >= 0;
        } catch (IOException unreadable) {
            return false;
        }
    }

    @Override
    public Tokens make() throws IOException {
        try {
            return withWarningsLogged(Tokens.read(file));
        } catch (IllegalArgumentException wrong) {
            throw new IOException(wrong.getMessage(), wrong);
        }
    }

    /** A file that is being written looks faulty for a moment. So a faulty file counts only once two polls have seen it unchanged. */
    @Override
    public Tokens makeAnew() throws IOException {
        Object version = version();
        Tokens read = Tokens.readValidLines(file);
        List<String> faults = read.faults();
        if (!faults.isEmpty() && !version.equals(faultyVersion)) {
            faultyVersion = version;
            throw new IOException(faults.getFirst());
        }
        faultyVersion = null;
        faults.stream()
                .limit(MAX_LOGGED_FAULTS)
                .forEach(fault -> LOG.warn("Only valid lines of the token file admit a client: {}", fault));
        return withWarningsLogged(read);
    }

    private Tokens withWarningsLogged(Tokens read) {
        if (!read.weakLines().isEmpty()) {
            LOG.warn("{}: tokens that are this short can be guessed, in lines {}", file, read.weakLines());
        }
        read.warnings().forEach(warning -> LOG.warn("{}", warning));
        if (read.knowsCertificates() && !acceptsCertificates) {
            LOG.warn("{}: lines of cert: let nobody in without --http-tls-client-ca", file);
        }
        return read;
    }

    @Override
    public String toString() {
        return "the tokens in " + file;
    }
}
