package io.reactorraft.spring

import io.reactorraft.Codec
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatIllegalArgumentException
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import tools.jackson.databind.annotation.JsonDeserialize

/** A value class works in the tables, or is refused when its codec is made. */
@Tag("slow")
class KotlinRowsTest {
    data class Line(val item: String)

    @JvmInline value class Cents(val amount: Long)

    @JvmInline value class Tags(val all: List<String>)

    @JvmInline value class Id<T>(val text: String)

    @JvmInline @JsonDeserialize value class Confirmed<T>(val content: T)

    @JvmInline value class Lines(val all: List<Line>)

    @JvmInline value class Wrapper<T>(val content: T)

    sealed interface Payment

    @JvmInline value class Card(val number: String) : Payment

    data class Fit(val price: Cents, val tags: Tags, val id: Id<Line>, val note: Confirmed<String>)

    data class WithLines(val lines: Lines)

    data class WithWrapper(val line: Wrapper<Line>)

    @Suppress("UNCHECKED_CAST")
    private fun codec(type: Class<*>) = JsonRows.codecs().apply(type) as Codec<Any>

    @Test
    fun valueClassesComeBack() {
        for (row in listOf(Cents(5), Id<Line>("a"), Fit(Cents(5), Tags(listOf("a")), Id("b"), Confirmed("c")))) {
            assertThat(codec(row.javaClass).decode(codec(row.javaClass).encode(row))).isEqualTo(row)
        }
    }

    @Test
    fun aValueClassThatCannotComeBackIsRefused() {
        for (type in listOf(Lines::class, WithLines::class, WithWrapper::class, Payment::class)) {
            assertThatIllegalArgumentException().isThrownBy { codec(type.java) }.withMessageContaining("Make it a data class")
        }
    }
}
