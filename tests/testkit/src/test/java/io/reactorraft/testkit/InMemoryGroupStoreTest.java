package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

class InMemoryGroupStoreTest extends GroupStoreContract {

    private final GroupStore sound = new InMemoryGroupStore();
    private Supplier<GroupStore> stores = () -> sound;

    @Override
    protected GroupStore store() {
        return stores.get();
    }

    enum Flaw {
        IGNORES_THE_VERSION,
        COMPARES_AND_WRITES_APART,
        IGNORES_CASE,
        IGNORES_TRAILING_BLANKS,
        CUTS_VALUES,
        CACHES_READS,
        REMOVES_THE_GROUP,
        REMOVES_EAGERLY
    }

    @ParameterizedTest
    @EnumSource
    void theContractNoticesAStoreWithAFlaw(Flaw flaw) {
        Sinks.Empty<Void> twoHaveCompared = Sinks.empty();
        stores = () -> new Broken(flaw, twoHaveCompared);
        Runnable test = switch (flaw) {
            case IGNORES_THE_VERSION -> this::onlyTheExpectedVersionIsReplaced;
            case COMPARES_AND_WRITES_APART -> this::oneOfSeveralRivalsWins;
            case IGNORES_CASE -> this::groupsAreComparedExactly;
            case IGNORES_TRAILING_BLANKS -> this::namesAreComparedExactly;
            case CUTS_VALUES -> this::valuesOfAnySizeKeepTheirBytes;
            case CACHES_READS -> this::anotherInstanceSeesEachConfirmedChange;
            case REMOVES_THE_GROUP -> this::replacingAndRemovingTouchOneRecord;
            case REMOVES_EAGERLY -> this::eachSubscriptionIsOneCall;
        };
        assertThatThrownBy(test::run).isInstanceOf(AssertionError.class);
    }

    private final class Broken implements GroupStore {
        private final Flaw flaw;
        private final Sinks.Empty<Void> twoHaveCompared;
        private final AtomicInteger compared = new AtomicInteger();
        private final Map<String, Mono<GroupStore.Versioned>> cache = new HashMap<>();

        Broken(Flaw flaw, Sinks.Empty<Void> twoHaveCompared) {
            this.flaw = flaw;
            this.twoHaveCompared = twoHaveCompared;
        }

        private String key(String name) {
            return switch (flaw) {
                case IGNORES_CASE -> name.toLowerCase(Locale.ROOT);
                case IGNORES_TRAILING_BLANKS -> name.stripTrailing();
                default -> name;
            };
        }

        @Override
        public Mono<GroupStore.Versioned> read(String group, String name) {
            Mono<GroupStore.Versioned> read = sound.read(key(group), key(name));
            return flaw == Flaw.CACHES_READS ? cache.computeIfAbsent(group + name, absent -> read.cache()) : read;
        }

        @Override
        public Mono<Boolean> replace(String group, String name, long expectedVersion, GroupStore.Versioned next) {
            Mono<Boolean> overwrite = sound.remove(group, name)
                    .then(sound.replace(group, name, ABSENT, next))
                    .thenReturn(true);
            return switch (flaw) {
                case IGNORES_THE_VERSION -> overwrite;
                case COMPARES_AND_WRITES_APART ->
                    read(group, name)
                            .map(GroupStore.Versioned::version)
                            .defaultIfEmpty(ABSENT)
                            .delayUntil(version -> awaitRival())
                            .flatMap(version -> version == expectedVersion ? overwrite : Mono.just(false));
                case CUTS_VALUES ->
                    sound.replace(
                            group,
                            name,
                            expectedVersion,
                            new GroupStore.Versioned(
                                    next.version(),
                                    next.value().limit(Math.min(next.value().limit(), 65_535))));
                default -> sound.replace(key(group), key(name), expectedVersion, next);
            };
        }

        private Mono<Void> awaitRival() {
            if (compared.incrementAndGet() == 2) {
                twoHaveCompared.tryEmitEmpty();
            }
            return twoHaveCompared.asMono();
        }

        @Override
        public Flux<String> names(String group) {
            return sound.names(key(group));
        }

        @Override
        public Mono<Void> remove(String group, String name) {
            return switch (flaw) {
                case REMOVES_THE_GROUP ->
                    names(group).concatMap(each -> sound.remove(group, each)).then();
                case REMOVES_EAGERLY ->
                    Mono.fromFuture(sound.remove(group, name).toFuture());
                default -> sound.remove(key(group), key(name));
            };
        }
    }
}
