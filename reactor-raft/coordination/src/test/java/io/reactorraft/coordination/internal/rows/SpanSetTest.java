package io.reactorraft.coordination.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SpanSetTest {

    private static final int KEYS = 40;

    private static byte[] key(int number) {
        return new byte[] {(byte) number};
    }

    @Test
    void itAgreesWithASetOfKeys() {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            SpanSet spans = new SpanSet();
            BitSet model = new BitSet();
            for (int step = 0; step < 10; step++) {
                int from = random.nextInt(KEYS);
                int until = from + random.nextInt(12);
                Span span = new Span(key(from), key(until));
                int firstNew = model.nextClearBit(from);
                int lastNew = model.previousClearBit(until - 1);
                Span trimmed = spans.trim(span);
                spans.add(span);
                model.set(from, until);
                for (int i = 0; i < 2 * KEYS; i++) {
                    assertThat(trimmed.has(key(i))).isEqualTo(firstNew <= i && i <= lastNew);
                    assertThat(spans.has(key(i))).isEqualTo(model.get(i));
                }
            }
        }
    }
}
