package io.reactorraft.peers.store;

import io.reactorraft.benchmarks.load.StoreMember;
import io.reactorraft.testkit.DiskStateMachineContract;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;

/** CI builds this module only together with the campaigns. */
@Tag("campaign")
class RocksMachineTest extends DiskStateMachineContract<RocksMachine, byte[]> {
    /** Fewer than the commands of some tests, so that values are also replaced. */
    private static final int KEYS = 400;

    @Override
    protected RocksMachine stateMachine() {
        return new RocksMachine();
    }

    @Override
    protected byte[] command(int number, String text) {
        byte[] value = text.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Long.BYTES + value.length)
                .putLong(number % KEYS)
                .put(value)
                .array();
    }

    @Override
    protected Object state(RocksMachine machine) {
        CRC32 values = new CRC32();
        for (int key = 0; key < KEYS; key++) {
            values.update(machine.get(key));
        }
        return List.of(ByteBuffer.wrap(machine.get(StoreMember.COUNT_KEY)).getLong(), values.getValue());
    }

    /** More than RocksDB's write buffer of 64 MiB. */
    @Override
    protected int largeTransactionBytes() {
        return 80 << 20;
    }
}
