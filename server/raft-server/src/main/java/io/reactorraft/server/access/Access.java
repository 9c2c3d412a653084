package io.reactorraft.server.access;

import io.reactorraft.rsocket.internal.network.QuietLog;
import io.reactorraft.rsocket.internal.tls.Reloaded;
import io.reactorraft.server.access.SecurityFiles.Waiver;
import io.reactorraft.server.metrics.SecurityMeters;
import io.reactorraft.server.text.SettingText;
import io.reactorraft.spi.StartRefusedException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Controls access to a server, by the same rules on all its client ports. Files are read again when they change. Any
 * thread.
 */
public final class Access {

    private static final Logger LOG = LoggerFactory.getLogger(Access.class);

    private static final int TOLD_APART = 30;

    /** So much of a refusal is logged: most of it may be what a stranger sent. */
    private static final int MAX_SHOWN = 300;

    /** Callers with an open stream are checked again so often. */
    private static final Duration CHECK_EVERY = Duration.ofSeconds(10);

    private final @Nullable ServerTls tls;
    private final @Nullable Reloaded<Tokens> tokens;
    private final boolean tokensAreOptional;

    private final SecurityMeters meters;
    private final Duration checkEvery;
    private final QuietLog log = new QuietLog(LOG, System::nanoTime);
    private final Disposable.Composite watches = Disposables.composite();

    /** As these files say. Reads nothing before {@link #ready}. */
    public Access(SecurityFiles files, SecurityMeters meters) {
        this(files, meters, CHECK_EVERY);
    }

    /** The same; callers with an open stream are checked again after each such time. */
    public Access(SecurityFiles files, SecurityMeters meters, Duration checkEvery) {
        this.meters = meters;
        this.checkEvery = checkEvery;
        SecurityFiles.ClientTls clients = files.clients();
        Path tokenFile = files.tokens();
        this.tls =
                clients == null ? null : new ServerTls(clients, files.optional().contains(Waiver.HTTP));
        this.tokens = tokenFile == null
                ? null
                : new Reloaded<>(new TokenFile(tokenFile, clients != null && clients.authorities() != null));
        this.tokensAreOptional = files.optional().contains(Waiver.TOKENS);
    }

    /** Reads the files; an error where they cannot be used. Nobody may be let in before it completes. */
    public Mono<Void> ready() {
        return Mono.when(
                        tls == null ? Mono.empty() : tls.contexts().first(),
                        tokens == null ? Mono.empty() : tokens.first())
                .onErrorMap(unusable -> new StartRefusedException(
                        StartRefusedException.Kind.CERTIFICATE, unusable.getMessage() + ": mend the file", unusable))
                .doOnSuccess(read -> {
                    if (tls != null) {
                        watches.add(tls.contexts().watch());
                    }
                    if (tokens != null) {
                        watches.add(tokens.watch());
                    }
                });
    }

    public void close() {
        watches.dispose();
    }

    public boolean asksEverybody() {
        return tokens != null && !tokensAreOptional;
    }

    boolean hasTokens() {
        return tokens != null;
    }

    /** The port of this name, as logs and metrics have it. */
    public PortAccess portAccess(String port) {
        return new PortAccess(port, tls, this);
    }

    /** Signals now and then that callers with an open stream are to be checked again; never where everybody may come in. */
    Flux<Long> checks() {
        return tokens == null ? Flux.never() : Flux.interval(checkEvery);
    }

    @Nullable
    Caller known(ClientCredentials claim) {
        if (tokens == null) {
            return Caller.ANYBODY;
        }
        String token = claim.token();
        if (token != null) {
            return tokens.now().ofToken(token);
        }
        String certificate = claim.certificate();
        Caller known = certificate == null ? null : tokens.now().ofCertificate(certificate);
        return known == null && tokensAreOptional ? Caller.ANYBODY : known;
    }

    /** Counts it, and says why, once a minute for each kind of cause; {@code why} begins with what tells causes apart. */
    void refused(String port, String reason, @Nullable SocketAddress who, String why) {
        meters.refused(port, reason);
        String shown = SettingText.excerpt(why, MAX_SHOWN);
        String cause = shown.substring(0, Math.min(shown.length(), TOLD_APART));
        log.warn(port + " " + cause, "Refused at the " + port + " port: " + who + ": " + shown);
    }
}
