package io.reactorraft.spring

import com.fasterxml.jackson.annotation.JsonIgnore
import io.reactorraft.Committed
import io.reactorraft.codec.ExactCodec
import io.reactorraft.codec.LossyValueException
import io.reactorraft.machine.Step
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatExceptionOfType
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

/** Kotlin's classes come back from JSON exactly, or are refused. */
@Tag("slow")
class KotlinJsonTest {
    sealed interface Order

    data class Buy(val guest: GuestId, val seats: Int = 1, val isGift: Boolean = false, val note: String? = "none") : Order

    object Close : Order

    data object Reopen : Order

    data class GuestId(val value: String)

    @JvmInline
    value class Cents(val amount: Long)

    data class Hall(
        val orders: List<Order> = emptyList(),
        val seats: Map<GuestId, Set<Int>> = emptyMap(),
        val takings: Cents = Cents(0),
        val last: Pair<String, Int>? = null,
    ) {
        val firstOrder: Order get() = orders.first()
        val count: Int by lazy { orders.size }
    }

    class Box(json: JsonCodecs) : JsonMachine<Hall, Order, String>(Hall(), json) {
        override fun apply(state: Hall, entry: Committed<Order>) = Step(state.copy(orders = state.orders + entry.command()), "done")
    }

    private val json = Jackson3Codecs()
    private val ann = GuestId("ann")
    private val orders = listOf(Buy(ann), Buy(ann, 0, true, null), Close, Reopen)

    @Test
    fun commandsComeBackAndAnObjectStaysTheOneInstance() {
        val copies = orders.map { Box(json).commandCodec().decode(Box(json).commandCodec().encodeCommand(it)) }

        assertThat(copies).isEqualTo(orders)
        assertThat(copies.last()).isSameAs(Reopen)
    }

    @Test
    fun aStateComesBackWithItsHash() {
        val hall = Hall(orders, mapOf(ann to setOf(2, 1)), Cents(1250), "ann" to 2)
        assertThat(hall.count).isEqualTo(4)
        val codec = Box(json).stateCodec() as ExactCodec<Hall>
        val copy = codec.decode(codec.encode(hall))

        assertThat(copy).isEqualTo(hall)
        assertThat(codec.hash(copy)).isEqualTo(codec.hash(hall))
    }

    data class Key(val name: String, @get:JsonIgnore val secret: String = "")

    @Test
    fun anIgnoredPropertyIsRefused() {
        assertThatExceptionOfType(LossyValueException::class.java)
            .isThrownBy { json.of(Key::class.java).encode(Key("ci", "s3")) }
            .withMessageContaining("Key.secret")
    }
}
