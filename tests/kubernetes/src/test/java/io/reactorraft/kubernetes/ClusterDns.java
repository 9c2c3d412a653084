package io.reactorraft.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/** The cluster's DNS for one headless service (RFC 1035), and the {@code resolv.conf} that a pod has. */
final class ClusterDns {
    private static final int HEADER_BYTES = 12;
    private static final int TYPE_A = 1;
    private static final int ANSWER = 0x8580;
    private static final int NO_SUCH_NAME = 3;
    private static final int NAME_OF_THE_QUESTION = 0xC000 | HEADER_BYTES;

    private final String name;
    private final Endpoints listed;

    ClusterDns(String service, Endpoints listed) {
        this.name = service + ".default.svc.cluster.local";
        this.listed = listed;
    }

    /** The mount is seen in the campaign's namespace alone. */
    void serve(Path folder) throws IOException {
        Path resolver = Files.writeString(
                folder.resolve("resolv.conf"),
                "search default.svc.cluster.local svc.cluster.local cluster.local\nnameserver " + ControlPlane.ADDRESS
                        + "\noptions ndots:5\n");
        Shell.run(List.of("mount", "--bind", resolver.toString(), "/etc/resolv.conf"));
        DatagramSocket socket = new DatagramSocket(new InetSocketAddress(ControlPlane.ADDRESS, 53));
        Shell.repeat("dns", Duration.ZERO, () -> {
            try {
                DatagramPacket packet = new DatagramPacket(new byte[512], 512);
                socket.receive(packet);
                ByteBuffer answer = answer(ByteBuffer.wrap(packet.getData()));
                socket.send(new DatagramPacket(answer.array(), answer.position(), packet.getSocketAddress()));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
    }

    private ByteBuffer answer(ByteBuffer question) throws IOException {
        StringJoiner asked = new StringJoiner(".");
        question.position(HEADER_BYTES);
        for (int length = question.get(); length > 0; length = question.get()) {
            byte[] label = new byte[length];
            question.get(label);
            asked.add(new String(label, StandardCharsets.US_ASCII));
        }
        int type = question.getInt() >>> 16;
        Set<String> known = asked.toString().equalsIgnoreCase(name) ? listed.addresses() : Set.of();
        Set<String> addresses = type == TYPE_A ? known : Set.of();
        ByteBuffer answer = ByteBuffer.allocate(1024)
                .putShort(question.getShort(0))
                .putShort((short) (known.isEmpty() ? ANSWER | NO_SUCH_NAME : ANSWER))
                .putShort((short) 1)
                .putShort((short) addresses.size())
                .putInt(0)
                .put(question.slice(HEADER_BYTES, question.position() - HEADER_BYTES));
        for (String address : addresses) {
            answer.putShort((short) NAME_OF_THE_QUESTION)
                    .putShort((short) TYPE_A)
                    .putShort((short) 1) // the class: internet
                    .putInt(5) // seconds to live
                    .putShort((short) 4)
                    .put(InetAddress.getByName(address).getAddress());
        }
        return answer;
    }
}
