package io.reactorraft.server.cli.serve;

import java.io.IOException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells systemd that a member is ready, where a unit with {@code Type=notify} started it. */
final class Systemd {

    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);

    /** Systemd names its socket here. */
    static final String SOCKET = "NOTIFY_SOCKET";

    private static final String ADVICE = "systemd does not hear that this member is ready, and will stop it after"
            + " TimeoutStartSec. Set NotifyAccess=all, or Type=exec, in its unit";

    private Systemd() {}

    /** Tells it by systemd's own program, since Java has no datagram sockets of this kind. Starts that, and does not wait. */
    @SuppressWarnings("FutureReturnValueIgnored") // only the log hears of it
    static void tellReady(Map<String, String> environment) {
        String socket = environment.get(SOCKET);
        if (socket == null || socket.isEmpty()) {
            return;
        }
        ProcessBuilder notify = new ProcessBuilder("systemd-notify", "--ready")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        notify.environment().put(SOCKET, socket);
        try {
            notify.start().onExit().thenAccept(ended -> {
                if (ended.exitValue() != 0) {
                    LOG.warn("systemd-notify failed with exit code {}: {}", ended.exitValue(), ADVICE);
                }
            });
        } catch (IOException failed) {
            LOG.warn("systemd-notify cannot be run ({}): {}", failed.getMessage(), ADVICE);
        }
    }
}
