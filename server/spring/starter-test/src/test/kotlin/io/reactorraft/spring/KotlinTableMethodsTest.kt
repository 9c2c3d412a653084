package io.reactorraft.spring

import io.reactorraft.coordination.table.Tables
import io.reactorraft.coordination.table.Tx
import io.reactorraft.spring.boot.RaftAutoConfiguration
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration
import java.time.Duration
import java.util.concurrent.CompletableFuture
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.test.context.runner.ApplicationContextRunner

/** Kotlin compiles a parameter of a value class to its content, so no event of that class would find its method. */
@Tag("slow")
class KotlinTableMethodsTest {
    @JvmInline
    value class OrderId(val value: String)

    data class Paid(val order: OrderId)

    class Event {
        @OnEvent
        fun on(order: OrderId) {}
    }

    class Timer {
        @OnTimer
        @JvmName("expire")
        fun expire(order: OrderId, tx: Tx) {}
    }

    class Wrapped {
        val delivered = CompletableFuture<Paid>()

        @OnEvent
        fun on(paid: Paid) {
            delivered.complete(paid)
        }
    }

    private val limit = Duration.ofSeconds(30)
    private val application = ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(RaftAutoConfiguration::class.java, RaftCoordinationAutoConfiguration::class.java))
        .withPropertyValues("reactor-raft.standalone=true")

    @ParameterizedTest
    @ValueSource(classes = [Event::class, Timer::class])
    fun aValueClassFailsTheStartWithTheCure(bean: Class<*>) {
        application.withBean(bean).run { context ->
            assertThat(context.startupFailure).hasMessageContainingAll("value class OrderId", "data class")
        }
    }

    @Test
    fun aValueClassInADataClassArrivesWhole() {
        application.withBean(Wrapped::class.java).run { context ->
            context.getBean(Tables::class.java).execute { tx -> tx.emit(Paid(OrderId("o1"))) }.block(limit)

            assertThat(context.getBean(Wrapped::class.java).delivered).succeedsWithin(limit).isEqualTo(Paid(OrderId("o1")))
        }
    }
}
