package io.reactorraft.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.store.proto.Settings;
import io.reactorraft.server.text.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MemoryCheckTest {

    private static final long MIB = 1L << 20;

    private final AtomicLong quota = new AtomicLong(256 * MIB);
    private final AtomicLong history = new AtomicLong(50_000);
    private final AtomicLong keys = new AtomicLong();
    private final List<String> warned = new ArrayList<>();

    private Settings settings() {
        return Settings.newBuilder()
                .setQuotaBytes(quota.get())
                .setHistory(history.get())
                .build();
    }

    @Test
    void aQuotaThatTheHeapCannotHoldIsNamedOnceWithAWayOut() {
        MemoryCheck check = new MemoryCheck(this::settings, keys::get, 128 * MIB, 0, warned::add);
        check.compareQuota();
        check.compareQuota();
        assertThat(warned).singleElement().asString().contains("128MiB", "256MiB", "-Xmx", "settings quota=");
        quota.set(512 * MIB);
        check.compareQuota();
        assertThat(warned).as("after a change").hasSize(2);
    }

    @Test
    void theSettingThatItNamesIsEnough() {
        new MemoryCheck(this::settings, keys::get, 256 * MIB, 0, warned::add).compareQuota();
        String lower = warned.get(0).replaceAll(".*quota=", "");
        quota.set(Sizes.parse(lower));
        new MemoryCheck(this::settings, keys::get, 256 * MIB, 0, warned::add).compareQuota();
        assertThat(warned).hasSize(1);
        history.set(10_000_000);
        quota.set(4096 * MIB);
        new MemoryCheck(this::settings, keys::get, 5300 * MIB, 0, warned::add).compareQuota();
        assertThat(warned).as("a long history takes more").hasSize(2);
        quota.set(Sizes.parse(warned.get(1).replaceAll(".*quota=", "")));
        new MemoryCheck(this::settings, keys::get, 5300 * MIB, 0, warned::add).compareQuota();
        assertThat(warned).hasSize(2);
    }

    @Test
    void noQuotaIsNamedWhereNoneIsLowEnough() {
        new MemoryCheck(this::settings, keys::get, 100 * MIB, 0, warned::add).compareQuota();
        assertThat(warned).singleElement().asString().contains("-Xmx432m").doesNotContain("quota=");
    }

    @Test
    void aLargeHeapIsNoMatter() {
        new MemoryCheck(this::settings, keys::get, 2048 * MIB, 0, warned::add).compareQuota();
        assertThat(warned).isEmpty();
    }

    @Test
    void aHeapThatTheContainerCannotHoldIsNamedWithBothNumbers() {
        new MemoryCheck(this::settings, keys::get, 1024 * MIB, 1024 * MIB, warned::add).compareHeap();
        assertThat(warned).singleElement().asString().contains("to 1024MiB", "has 1024MiB", "1152MiB", "-Xmx896m");
        new MemoryCheck(this::settings, keys::get, 896 * MIB, 1024 * MIB, warned::add).compareHeap();
        assertThat(warned).hasSize(1);
    }

    @Test
    void noHeapIsAdvisedThatTheContainerCannotHold() {
        new MemoryCheck(this::settings, keys::get, 256 * MIB, 512 * MIB, warned::add).compareQuota();
        assertThat(warned).singleElement().asString().contains("-Xmx432m on a", "with 560MiB", "not 512MiB");
    }

    @Test
    void idempotencyKeysTakeMemoryToo() {
        MemoryCheck check = new MemoryCheck(this::settings, keys::get, 512 * MIB, 0, warned::add);
        check.compareQuota();
        assertThat(warned).isEmpty();
        keys.set(2_000_000);
        check.compareQuota();
        check.compareQuota();
        assertThat(warned).singleElement().asString().contains("idempotency keys", "-Xmx528m");
    }
}
