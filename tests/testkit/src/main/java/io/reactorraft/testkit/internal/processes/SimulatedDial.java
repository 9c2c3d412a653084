package io.reactorraft.testkit.internal.processes;

import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.spi.Transport.Identity;
import io.reactorraft.spi.Transport.Refusal;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One attempt of a {@link DiallingGroup} to connect to an address, with the handshake in which each side judges the other. */
final class SimulatedDial {
    private static final long CONNECT_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long HANDSHAKE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    static final Failure PORT_CLOSED = new Failure("connection refused", true, null, false);
    static final Failure UNTRUSTED = new Failure("its certificate is of another authority", false, null, false);

    private final DiallingGroup caller;
    private final SimulatedProcess process;
    private final String addressee;
    private final Consumer<Connected> onConnected;
    private final Consumer<Failure> onFailure;
    private boolean isOver;

    /** Both sides have made each other welcome. {@code remote} is what the answerer said of itself, and {@code sent} what the caller said. */
    record Connected(SimulatedSocket socket, DiallingGroup answerer, Identity remote, Identity sent) {}

    /**
     * No connection came about.
     *
     * @param isNobodyThere whether nobody listens there, or the group does not run there
     * @param refusal why one side refuses the other; null: it was something else
     * @param isByPeer whether the refusal is the answerer's
     */
    record Failure(
            String reason, boolean isNobodyThere, @Nullable Refusal refusal, boolean isByPeer) {}

    /** {@code addressee} is the id of the member that is meant; empty: whoever answers. */
    SimulatedDial(
            DiallingGroup caller, String addressee, Consumer<Connected> onConnected, Consumer<Failure> onFailure) {
        this.caller = caller;
        this.process = caller.process();
        this.addressee = addressee;
        this.onConnected = onConnected;
        this.onFailure = onFailure;
    }

    /** The answerer dials back only if the connection is {@code forMessages}. */
    void begin(String address, boolean forMessages) {
        process.after(process.network().travel(), () -> {
            SimulatedProcess other = process.network().at(address);
            DiallingTransport answerer = other == null || !process.reaches(other) ? null : other.listener();
            if (answerer != null && !process.trusts(answerer.process())) {
                fail(UNTRUSTED);
            } else if (answerer != null) {
                greet(answerer.group(caller.id()), forMessages);
            } else if (other != null && process.isRefusedBy(other)) {
                fail(PORT_CLOSED);
            } else {
                process.after(CONNECT_LIMIT_NANOS, () -> fail(new Failure("connection timed out", false, null, false)));
            }
        });
    }

    private void greet(DiallingGroup answerer, boolean forMessages) {
        if (caller.transport().isClosed()) {
            fail(new Failure("the transport is closed", false, null, false));
            return;
        }
        SimulatedSocket socket = SimulatedSocket.connect(process, answerer.process());
        socket.onClose(() -> fail(new Failure("connection closed", true, null, false)));
        process.after(HANDSHAKE_LIMIT_NANOS, () -> {
            if (!isOver) {
                fail(new Failure("no answer to the handshake", false, null, false));
                socket.close();
            }
        });
        Identity hello = caller.hello();
        socket.send(() -> {
            Identity reply = answerer.hello();
            Refusal refusal = isMeant(reply) ? answerer.judge(hello) : notMeant(reply);
            socket.remote().send(() -> answered(new Connected(socket, answerer, reply, hello), refusal));
            if (refusal == null) {
                answerer.accept(socket.remote(), hello, forMessages);
            } else {
                socket.remote().close();
            }
        });
    }

    private boolean isMeant(Identity answerer) {
        return addressee.isEmpty() || addressee.equals(answerer.self().getId());
    }

    private Refusal notMeant(Identity answerer) {
        return new Refusal(
                Verdict.NOT_ADDRESSEE,
                "'" + addressee + "' was called, '" + answerer.self().getId() + "' answers");
    }

    private void answered(Connected connected, @Nullable Refusal theirs) {
        Refusal ours = caller.objectionTo(connected.remote, theirs != null);
        Refusal refusal = ours == null ? theirs : ours;
        if (refusal != null) {
            boolean hasNoGroup = connected.remote.self().getStandingsCount() == 0;
            fail(new Failure(refusal.reason(), hasNoGroup, refusal, ours == null));
            connected.socket.close();
        } else if (!isOver) {
            isOver = true;
            connected.socket.send(() -> connected.answerer.met(connected.sent));
            onConnected.accept(connected);
        }
    }

    private void fail(Failure failure) {
        if (!isOver) {
            isOver = true;
            onFailure.accept(failure);
        }
    }
}
